package io.caxton.server.level;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Message;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.v1.Levels;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds in a request what the cluster does not know at its feature level: fields that no build here
 * has heard of, and fields and values that came with a later level. In the log they would have an
 * effect on some replicas and none on others. Any thread.
 *
 * <p>A value that this build has no name for is refused as bad input, by the request's checks.
 */
public final class FeatureGate {
  private static final int LEVEL_OF_THE_UNKNOWN = Integer.MAX_VALUE;

  /** The fields of a message type that need a look, in order of their numbers. */
  private record Shape(List<FieldDescriptor> messages, List<Later> enums, List<Later> later) {}

  private record Later(FieldDescriptor field, int since) {}

  private final Map<Descriptor, Shape> shapes = new ConcurrentHashMap<>();

  /**
   * What is not to be used yet.
   *
   * @param path such as {@code tasks[3].retry}
   * @param level from which on it may be used; {@link Integer#MAX_VALUE} if this build knows none
   */
  public record Finding(String path, String what, int level) {
    /** For who sent it. */
    public String describe(int now) {
      return level == LEVEL_OF_THE_UNKNOWN
          ? path + " is " + what + " that this cluster does not support"
          : path
              + " is "
              + what
              + " that requires feature level "
              + level
              + ", but the cluster is at level "
              + now;
    }
  }

  /** The first thing above the level; empty for nearly every request. */
  public Optional<Finding> find(Message request, int level) {
    return Optional.ofNullable(look(request, "", level));
  }

  private Finding look(Message message, String path, int level) {
    if (!message.getUnknownFields().isEmpty()) {
      int number = message.getUnknownFields().asMap().keySet().iterator().next();
      return new Finding(path + "#" + number, "a field", LEVEL_OF_THE_UNKNOWN);
    }
    Shape shape = shapes.computeIfAbsent(message.getDescriptorForType(), FeatureGate::shape);
    for (int i = 0; i < shape.later().size(); i++) {
      Later later = shape.later().get(i);
      if (later.since() > level && isSet(message, later.field())) {
        return new Finding(path + later.field().getName(), "a field", later.since());
      }
    }
    for (Later values : shape.enums()) {
      Finding finding =
          values.since() > level ? lookAtValues(message, values.field(), path, level) : null;
      if (finding != null) {
        return finding;
      }
    }
    for (FieldDescriptor field : shape.messages()) {
      Finding finding = lookBelow(message, field, path, level);
      if (finding != null) {
        return finding;
      }
    }
    return null;
  }

  private Finding lookBelow(Message message, FieldDescriptor field, String path, int level) {
    if (!field.isRepeated()) {
      return message.hasField(field) && look((Message) message.getField(field), "", level) != null
          ? look((Message) message.getField(field), path + field.getName() + ".", level)
          : null;
    }
    List<?> items = (List<?>) message.getField(field);
    for (int i = 0; i < items.size(); i++) {
      // The path is only put together for what is found.
      Message item = (Message) items.get(i);
      if (look(item, "", level) != null) {
        return look(item, path + field.getName() + "[" + i + "].", level);
      }
    }
    return null;
  }

  private static Finding lookAtValues(
      Message message, FieldDescriptor field, String path, int level) {
    if (!field.isRepeated()) {
      return lookAt((EnumValueDescriptor) message.getField(field), path + field.getName(), level);
    }
    for (int i = 0; i < message.getRepeatedFieldCount(field); i++) {
      EnumValueDescriptor value = (EnumValueDescriptor) message.getRepeatedField(field, i);
      Finding finding = lookAt(value, path + field.getName() + "[" + i + "]", level);
      if (finding != null) {
        return finding;
      }
    }
    return null;
  }

  private static Finding lookAt(EnumValueDescriptor value, String path, int level) {
    int since = since(value);
    return since > level ? new Finding(path, "the value " + value.getName(), since) : null;
  }

  private static int since(EnumValueDescriptor value) {
    return value.getOptions().getExtension(Levels.valueSinceLevel);
  }

  private static boolean isSet(Message message, FieldDescriptor field) {
    return field.isRepeated()
        ? message.getRepeatedFieldCount(field) > 0
        : field.hasPresence()
            ? message.hasField(field)
            : !message.getField(field).equals(field.getDefaultValue());
  }

  private static Shape shape(Descriptor type) {
    List<FieldDescriptor> messages = new ArrayList<>();
    List<Later> enums = new ArrayList<>();
    List<Later> later = new ArrayList<>();
    for (FieldDescriptor field : type.getFields()) {
      if (field.getJavaType() == JavaType.MESSAGE) {
        messages.add(field);
      } else if (field.getJavaType() == JavaType.ENUM) {
        int newest =
            field.getEnumType().getValues().stream().mapToInt(FeatureGate::since).max().orElse(0);
        enums.add(new Later(field, newest));
      }
      int since = field.getOptions().getExtension(Levels.fieldSinceLevel);
      if (since > FeatureLevel.FIRST) {
        later.add(new Later(field, since));
      }
    }
    return new Shape(List.copyOf(messages), List.copyOf(enums), List.copyOf(later));
  }
}
