package io.caxton.client.codec;

import com.google.gson.JsonElement;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Encodes values as canonical JSON, without whitespace and with maps and sets sorted.
 *
 * <p>It supports records, classes with a no-argument constructor, sealed interfaces (through a
 * {@code "type"} field), enums, collections, arrays, {@code Optional} and {@code java.time}.
 * Decoding rejects unknown fields, and missing fields that are neither {@code Optional} nor
 * annotated with {@link JsonDefault}. Encoding rejects a value that its declared type would read
 * back as a different one.
 */
public final class JsonCodec implements Codec {
  static final JsonCodec DEFAULT = new JsonCodec(TextFormat.STANDARD);

  private final List<TextFormat<?>> formats;
  private final JsonEncoder encoder;
  private final JsonDecoder strict;
  private final JsonDecoder tolerant;
  private final RoundTripCheck check;

  private JsonCodec(List<TextFormat<?>> formats) {
    this.formats = formats;
    encoder = new JsonEncoder(formats);
    strict = new JsonDecoder(formats, false);
    tolerant = new JsonDecoder(formats, true);
    check = new RoundTripCheck(formats, encoder);
  }

  /** Returns a codec that also stores values and map keys of the given class as JSON strings. */
  public <T> JsonCodec with(Class<T> type, Function<T, String> format, Function<String, T> parse) {
    List<TextFormat<?>> extended = new ArrayList<>(formats);
    extended.addFirst(new TextFormat<>(type, format, parse));
    return new JsonCodec(extended);
  }

  @Override
  public byte[] encode(Object value, Type type) {
    JsonElement json = encoder.encode(value, "$", 0);
    if (type != null && !ResolvedType.of(type).isPlain()) {
      verify(value, json, type);
    }
    return JsonText.print(json);
  }

  private void verify(Object value, JsonElement json, Type type) {
    Object read;
    try {
      read = tolerant.decode(json, ResolvedType.of(type), "$");
    } catch (RuntimeException e) {
      // The reader reports this. It may also have another type, which accepts the JSON.
      return;
    }
    check.compare(value, read, "$");
  }

  @Override
  @SuppressWarnings("unchecked")
  public <T> T decode(byte[] bytes, Type type) {
    return (T) strict.decode(bytes, type);
  }

  @Override
  @SuppressWarnings("unchecked")
  public <T> T decodeRecorded(byte[] bytes, Type type) {
    return (T) tolerant.decode(bytes, type);
  }
}
