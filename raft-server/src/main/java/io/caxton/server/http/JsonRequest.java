package io.caxton.server.http;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.caxton.server.error.RefusedException;
import io.caxton.text.Envelope;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Makes a message of JSON by protobuf's mapping, and says of a mistake where it is. Beyond the
 * mapping it takes an enum value without its type's prefix, and bytes as {@code NAME_text} or
 * {@code NAME_json}. A field may be given in several places or spellings if all agree.
 */
final class JsonRequest {
  static final String TEXT = "_text";
  static final String JSON = "_json";

  /** The values read so far, by their paths in the names of the proto files. */
  private final Map<String, Object> given = new HashMap<>();

  private JsonRequest() {}

  static void read(String json, Message.Builder into) {
    read(new JsonObject(), json, into);
  }

  /** Merges the fields of the query string with those of the body. */
  static void read(JsonObject query, String json, Message.Builder into) {
    JsonElement tree = json.isBlank() ? new JsonObject() : StrictJson.parse(json);
    if (!tree.isJsonObject()) {
      throw RefusedException.invalid("body", "must be a JSON object, such as {}");
    }
    JsonRequest request = new JsonRequest();
    request.fill(query, into, "", "");
    request.fill(tree.getAsJsonObject(), into, "", "");
  }

  private void fill(JsonObject from, Message.Builder into, String path, String protoPath) {
    for (Map.Entry<String, JsonElement> entry : from.entrySet()) {
      String name = entry.getKey();
      JsonElement value = entry.getValue();
      String at = path + name;
      FieldDescriptor field = field(into.getDescriptorForType(), name);
      if (field == null) {
        throw RefusedException.invalid(
            at, "is not a field of " + fields(into.getDescriptorForType()));
      }
      if (value.isJsonNull() && !isNullPayload(from, field, name)) {
        continue;
      }
      if (field.getRealContainingOneof() != null
          && into.hasOneof(field.getContainingOneof())
          && !into.hasField(field)) {
        throw RefusedException.invalid(
            at,
            "cannot be combined with "
                + into.getOneofFieldDescriptor(field.getRealContainingOneof()).getName()
                + ": set only one of them");
      }
      String key = protoPath + field.getName();
      if (!field.isRepeated()
          && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
          && value instanceof JsonObject parts) {
        Message.Builder inner = ((Message) into.getField(field)).toBuilder();
        fill(parts, inner, at + ".", key + ".");
        into.setField(field, inner.build());
      } else {
        Object read =
            field.isRepeated()
                ? list(field, value, name, into, at)
                : value(field, value, name, into, at);
        if ((read instanceof String || isForm(field, name, TEXT)) && Envelope.isIn(read)) {
          // A worker would wait forever for the key of such a value.
          throw RefusedException.invalid(
              at,
              "has the form of an encrypted value (caxton-encrypted:), which is reserved; send it"
                  + " as JSON");
        }
        Object earlier = given.put(key, read);
        if (earlier != null && !earlier.equals(read)) {
          throw StrictJson.conflict(at);
        }
        into.setField(field, read);
      }
    }
  }

  /** Generated clients send null for the forms of a field that they do not use. */
  private static boolean isNullPayload(JsonObject from, FieldDescriptor field, String name) {
    return isForm(field, name, JSON)
        && !from.has(field.getName())
        && !from.has(field.getName() + TEXT);
  }

  private static List<Object> list(
      FieldDescriptor field, JsonElement value, String name, Message.Builder into, String at) {
    if (!(value instanceof JsonArray items)) {
      throw RefusedException.invalid(at, "must be a list: [ … ]");
    }
    List<Object> values = new ArrayList<>(items.size());
    for (JsonElement item : items) {
      values.add(value(field, item, name, into, at + "[" + values.size() + "]"));
    }
    return values;
  }

  /** Null if the type has no field with this name in any spelling. */
  static FieldDescriptor field(Descriptor type, String name) {
    for (FieldDescriptor field : type.getFields()) {
      if (field.getName().equals(name)
          || field.getJsonName().equals(name)
          || isForm(field, name, TEXT)
          || isForm(field, name, JSON)) {
        return field;
      }
    }
    return null;
  }

  private static boolean isForm(FieldDescriptor field, String name, String suffix) {
    return field.getType() == FieldDescriptor.Type.BYTES && name.equals(field.getName() + suffix);
  }

  private static String fields(Descriptor type) {
    return type.getName()
        + ", which has "
        + (type.getFields().isEmpty()
            ? "none"
            : type.getFields().stream()
                .map(FieldDescriptor::getName)
                .collect(Collectors.joining(", ")));
  }

  private static Object value(
      FieldDescriptor field, JsonElement value, String name, Message.Builder into, String at) {
    if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
      if (!value.isJsonObject()) {
        throw RefusedException.invalid(at, "must be an object: { … }");
      }
      Message.Builder inner = into.newBuilderForField(field);
      new JsonRequest().fill(value.getAsJsonObject(), inner, at + ".", "");
      return inner.build();
    }
    boolean text = isForm(field, name, TEXT);
    if (isForm(field, name, JSON)
        || (PayloadFormat.isPayload(field)
            && !text
            && !(value instanceof JsonPrimitive string && string.isString()))) {
      return ByteString.copyFromUtf8(value.toString());
    }
    if (!(value instanceof JsonPrimitive single)) {
      throw RefusedException.invalid(at, "must be a single value, not a list or an object");
    }
    return switch (field.getJavaType()) {
      case STRING -> string(single, at);
      case BYTE_STRING -> text ? ByteString.copyFromUtf8(string(single, at)) : bytes(single, at);
      case BOOLEAN -> bool(single, at);
      case ENUM -> named(field, single, at);
      case INT -> (int) number(field, single, 32, at);
      case LONG -> number(field, single, 64, at);
      case DOUBLE -> decimal(single, at).doubleValue();
      case FLOAT -> decimal(single, at).floatValue();
      case MESSAGE -> throw new IllegalStateException("was read above");
    };
  }

  private static String string(JsonPrimitive value, String at) {
    if (!value.isString()) {
      throw RefusedException.invalid(at, "must be a JSON string");
    }
    return value.getAsString();
  }

  private static ByteString bytes(JsonPrimitive value, String at) {
    try {
      // Both alphabets are allowed.
      String standard = string(value, at).replace('-', '+').replace('_', '/');
      byte[] bytes = Base64.getDecoder().decode(standard);
      // Many a word can be decoded too, but would be encoded otherwise.
      if (Base64.getEncoder()
          .withoutPadding()
          .encodeToString(bytes)
          .equals(standard.replace("=", ""))) {
        return ByteString.copyFrom(bytes);
      }
    } catch (IllegalArgumentException e) {
      // Said below.
    }
    throw RefusedException.invalid(
        at,
        "must be base64; to send plain text, use " + at.substring(at.lastIndexOf('.') + 1) + TEXT);
  }

  private static boolean bool(JsonPrimitive value, String at) {
    return switch (value.getAsString()) {
      case "true" -> true;
      case "false" -> false;
      default -> throw RefusedException.invalid(at, "must be true or false");
    };
  }

  private static Object named(FieldDescriptor field, JsonPrimitive value, String at) {
    String given = value.getAsString();
    for (EnumValueDescriptor known : field.getEnumType().getValues()) {
      if (known.getName().equals(given)
          || shortName(known).equalsIgnoreCase(given)
          || (value.isNumber() && given.equals(Integer.toString(known.getNumber())))) {
        return known;
      }
    }
    throw RefusedException.invalid(
        at,
        "must be one of "
            + field.getEnumType().getValues().stream()
                .skip(1)
                .map(JsonRequest::shortName)
                .collect(Collectors.joining(", ")));
  }

  /** What people say: TASK_STATE_PENDING is PENDING. */
  static String shortName(EnumValueDescriptor value) {
    String type =
        String.join("_", value.getType().getName().split("(?<=[a-z])(?=[A-Z])"))
                .toUpperCase(Locale.ROOT)
            + "_";
    return value.getName().startsWith(type)
        ? value.getName().substring(type.length())
        : value.getName();
  }

  private static long number(FieldDescriptor field, JsonPrimitive value, int bits, String at) {
    boolean signed =
        switch (field.getType()) {
          case UINT32, FIXED32, UINT64, FIXED64 -> false;
          default -> true;
        };
    BigInteger max = BigInteger.ONE.shiftLeft(signed ? bits - 1 : bits).subtract(BigInteger.ONE);
    BigInteger min = signed ? max.negate().subtract(BigInteger.ONE) : BigInteger.ZERO;
    BigDecimal given = decimal(value, at);
    // Before it is written out: an exponent may stand for gigabytes of digits.
    if (given.compareTo(new BigDecimal(min)) < 0
        || given.compareTo(new BigDecimal(max)) > 0
        || given.stripTrailingZeros().scale() > 0) {
      throw RefusedException.invalid(at, "must be a whole number from " + min + " to " + max);
    }
    return given.toBigInteger().longValue();
  }

  private static BigDecimal decimal(JsonPrimitive value, String at) {
    try {
      return value.getAsBigDecimal();
    } catch (NumberFormatException e) {
      throw RefusedException.invalid(at, "must be a number");
    }
  }
}
