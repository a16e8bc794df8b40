package io.caxton.client.langchain4j;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.util.Base64;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Java serialization that is limited to exceptions, enums and the JDK's value and collection types.
 * Other objects are written as null and rejected when read, because any client can write a record.
 */
final class PlainValues {
  private static final Pattern ALLOWED =
      Pattern.compile(
          "java\\.lang\\.(Object|String|Boolean|Character|Number|Byte|Short|Integer|Long|Float|Double|StackTraceElement)"
              + "|java\\.(math|time)\\.\\w+"
              + "|java\\.util\\.(UUID|ArrayList|(Linked)?Hash(Map|Set)|CollSer|(Map|Arrays|Collections|ImmutableCollections)\\$\\w+)");
  private static final ObjectInputFilter FILTER =
      ObjectInputFilter.merge(
          ObjectInputFilter.Config.createFilter("maxdepth=20;maxrefs=100000;maxarray=1000000"),
          ObjectInputFilter.allowFilter(PlainValues::isAllowed, ObjectInputFilter.Status.REJECTED));

  private static final class Output extends ObjectOutputStream {
    Output(OutputStream bytes) throws IOException {
      super(bytes);
      enableReplaceObject(true);
    }

    @Override
    protected Object replaceObject(Object value) {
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

  /** Returns an empty string if the value cannot be written. */
  static String encode(Object value) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (Output out = new Output(bytes)) {
      out.writeObject(value);
    } catch (IOException | RuntimeException notSerializable) {
      return "";
    }
    return Base64.getEncoder().encodeToString(bytes.toByteArray());
  }

  /** Returns nothing if the decoded value would differ. Exceptions have no equality to check. */
  static Optional<String> encodeWhole(Object value) {
    String text = encode(value);
    return decode(text)
        .filter(copy -> copy instanceof Throwable || Objects.deepEquals(copy, value))
        .map(copy -> text);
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
