package io.caxton.client.langchain4j;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InvalidObjectException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.io.Serializable;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Java serialization that is limited to exceptions, enums, records and the JDK's value and
 * collection types. Other objects are written as null and rejected when read, because any client
 * can write to a history.
 */
final class PlainValues {
  private static final Pattern ALLOWED =
      Pattern.compile(
          "java\\.lang\\.(Object|String|Boolean|Character|Number|Byte|Short|Integer|Long|Float|Double|StackTraceElement)"
              + "|java\\.(math|time)\\.\\w+|java\\.net\\.URI"
              + "|java\\.util\\.(UUID|Date|Locale|Currency|ArrayList|(Linked)?Hash(Map|Set)|CollSer|(Map|Arrays|Collections|ImmutableCollections)\\$\\w+)");
  private static final ObjectInputFilter FILTER =
      ObjectInputFilter.merge(
          ObjectInputFilter.Config.createFilter("maxdepth=64;maxrefs=1000000;maxarray=1000000"),
          ObjectInputFilter.allowFilter(
              type -> type.isRecord() || isAllowed(type), ObjectInputFilter.Status.REJECTED));

  /** Stands for a record, which need not be serializable. Histories contain this class's name. */
  private record StoredRecord(String name, List<Object> values) implements Serializable {
    static StoredRecord of(Record value) throws IOException {
      List<Object> values = new ArrayList<>();
      for (RecordComponent component : value.getClass().getRecordComponents()) {
        try {
          var field = value.getClass().getDeclaredField(component.getName());
          field.setAccessible(true);
          values.add(field.get(value));
        } catch (ReflectiveOperationException e) {
          throw new IOException(e);
        }
      }
      return new StoredRecord(value.getClass().getName(), values);
    }

    private Object readResolve() throws InvalidObjectException {
      try {
        var type =
            Class.forName(name, false, Thread.currentThread().getContextClassLoader())
                .asSubclass(Record.class);
        var constructor =
            type.getDeclaredConstructor(
                Stream.of(type.getRecordComponents())
                    .map(RecordComponent::getType)
                    .toArray(Class<?>[]::new));
        constructor.setAccessible(true);
        return constructor.newInstance(values.toArray());
      } catch (ReflectiveOperationException e) {
        throw new InvalidObjectException(name, e);
      }
    }
  }

  private static final class Output extends ObjectOutputStream {
    private final boolean records;

    Output(OutputStream bytes, boolean records) throws IOException {
      super(bytes);
      this.records = records;
      enableReplaceObject(true);
    }

    @Override
    protected Object replaceObject(Object value) throws IOException {
      if (records && value instanceof Record data) {
        return StoredRecord.of(data);
      }
      if (value instanceof StackTraceElement[]) {
        return new StackTraceElement[0];
      }
      return isAllowed(value.getClass()) ? value : null;
    }
  }

  private PlainValues() {}

  private static boolean isAllowed(Class<?> type) {
    return type.isArray()
        ? isAllowed(type.componentType())
        : type.isPrimitive()
            || Throwable.class.isAssignableFrom(type)
            || Enum.class.isAssignableFrom(type)
            || ALLOWED.matcher(type.getName()).matches();
  }

  /**
   * Leaves out records, which could lack a component. Returns an empty string if the value cannot
   * be written.
   */
  static String encode(Object value) {
    return encode(value, false);
  }

  private static String encode(Object value, boolean records) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (Output out = new Output(bytes, records)) {
      out.writeObject(value);
    } catch (IOException | RuntimeException notSerializable) {
      return "";
    }
    return Base64.getEncoder().encodeToString(bytes.toByteArray());
  }

  /** Includes records. Returns nothing if the value exceeds the limits for reading. */
  static Optional<String> encodeReadable(Object value) {
    return Optional.of(encode(value, true)).filter(text -> decode(text).isPresent());
  }

  /** Whether the value is stored as it is, and has no parts that need a look of their own. */
  static boolean isSingle(Object value) {
    return value == null
        || (value instanceof Serializable
            && isAllowed(value.getClass())
            && !(value instanceof Collection
                || value instanceof Map
                || value.getClass().isArray()));
  }

  /** Returns nothing if the value was not written or its class has changed incompatibly. */
  static Optional<Object> decode(String text) {
    try (ObjectInputStream in =
        new ObjectInputStream(new ByteArrayInputStream(Base64.getDecoder().decode(text)))) {
      in.setObjectInputFilter(FILTER);
      return Optional.ofNullable(in.readObject());
    } catch (IOException | ClassNotFoundException | RuntimeException unreadable) {
      return Optional.empty();
    }
  }
}
