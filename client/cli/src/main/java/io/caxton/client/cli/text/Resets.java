package io.caxton.client.cli.text;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.caxton.client.console.Json;
import io.caxton.client.console.ProtoJson;
import io.caxton.client.console.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Reports the settings that a {@code put} returned to their defaults because it omitted them. */
public final class Resets {
  private final List<Map<String, Object>> fields = new ArrayList<>();
  private final StringBuilder text = new StringBuilder();

  /** Compares two messages of one type. {@code before} must hold settings only, and no counters. */
  public Resets(Message before, Message after) {
    compare("", before, after);
  }

  private void compare(String path, Message before, Message after) {
    before
        .getAllFields()
        .forEach(
            (field, was) -> {
              boolean kept = after.getAllFields().containsKey(field);
              if (was instanceof Message inner) {
                if (kept || field.getRealContainingOneof() == null) {
                  compare(path + field.getName() + ".", inner, (Message) after.getField(field));
                }
              } else if (!kept) {
                add(path + field.getName(), was, ProtoJson.of(before).get(field.getName()));
              }
            });
  }

  private void add(String field, Object was, Object json) {
    fields.add(Json.object("field", field, "previous", json));
    String shown =
        switch (was) {
          case Long time when field.endsWith("wall_millis") -> Names.wall(time);
          case Number time when field.endsWith("_millis") -> Text.duration(time.longValue());
          case ByteString bytes -> Text.bytes(bytes.size());
          default -> Json.of(json);
        };
    String name = field.replaceFirst("(_wall)?_millis$", "").replace('_', '-').replace('.', ' ');
    text.append("reset %s to its default (was %s)\n".formatted(name, shown));
  }

  /** The resource for --json, with the additional field "reset". */
  public Map<String, Object> object(Message resource) {
    Map<String, Object> object = ProtoJson.of(resource);
    object.put("reset", fields);
    return object;
  }

  /** A paragraph that ends with the advice, or an empty string if nothing was reset. */
  public String text(String advice) {
    return fields.isEmpty() ? "" : "\n" + text + advice;
  }
}
