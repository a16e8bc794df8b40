package io.caxton.client.codec;

import com.google.gson.JsonPrimitive;
import java.math.BigDecimal;
import java.util.Optional;
import java.util.Set;

/** Converts JSON numbers without truncating them. */
final class JsonNumbers {
  private static final Set<String> NOT_FINITE = Set.of("NaN", "Infinity", "-Infinity");

  private JsonNumbers() {}

  /** Returns empty if the value is not a number, or if the boxed type cannot hold it. */
  static Optional<Number> convert(JsonPrimitive json, Class<?> type) {
    String text = json.getAsString();
    try {
      if (type == Double.class || type == Float.class) {
        Number value =
            type == Double.class ? (Number) Double.valueOf(text) : (Number) Float.valueOf(text);
        boolean valid =
            json.isNumber() ? Double.isFinite(value.doubleValue()) : NOT_FINITE.contains(text);
        return valid ? Optional.of(value) : Optional.empty();
      }
      return json.isNumber() ? Optional.of(exact(json.getAsBigDecimal(), type)) : Optional.empty();
    } catch (ArithmeticException | NumberFormatException e) {
      return Optional.empty();
    }
  }

  private static Number exact(BigDecimal value, Class<?> type) {
    return switch (type.getSimpleName()) {
      case "Long" -> value.longValueExact();
      case "Integer" -> value.intValueExact();
      case "Short" -> value.shortValueExact();
      case "Byte" -> value.byteValueExact();
      case "BigInteger" -> value.toBigIntegerExact();
      case "BigDecimal" -> value;
      case "Number" -> untyped(value);
      default ->
          throw new IllegalArgumentException("the JSON codec does not support " + type.getName());
    };
  }

  private static Number untyped(BigDecimal value) {
    if (value.scale() == 0 && value.unscaledValue().bitLength() < Long.SIZE) {
      return value.longValue();
    }
    double rounded = value.doubleValue();
    return Double.isFinite(rounded) && BigDecimal.valueOf(rounded).compareTo(value) == 0
        ? rounded
        : value;
  }
}
