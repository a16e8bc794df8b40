package io.caxton.client.cli.call;

import com.google.protobuf.Message;
import io.caxton.client.console.Json;
import io.caxton.client.console.ProtoJson;
import io.caxton.v1.Page;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Reads a list page by page. */
public final class Pages {
  private static final int SIZE_MAX = 1_000;

  /**
   * @param more true if the limit cut it off
   */
  public record Items<T extends Message>(List<T> items, boolean more) {
    public Map<String, Object> object(String name) {
      return Json.object(name, items.stream().map(ProtoJson::of).toList(), "more", more);
    }

    public String note() {
      return more ? "More results exist; raise --limit to see them.\n" : "";
    }
  }

  private Pages() {}

  /**
   * @param fetch asks for a page
   */
  public static <R, T extends Message> Items<T> all(
      int limit,
      Function<Page, R> fetch,
      Function<R, List<T>> items,
      Function<R, String> nextToken) {
    List<T> all = new ArrayList<>();
    String token = "";
    do {
      int size = Math.min(SIZE_MAX, limit - all.size());
      R response = fetch.apply(Page.newBuilder().setSize(size).setToken(token).build());
      all.addAll(items.apply(response));
      token = nextToken.apply(response);
    } while (!token.isEmpty() && all.size() < limit);
    return new Items<>(all, !token.isEmpty());
  }
}
