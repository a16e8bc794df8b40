package io.caxton.server.http;

import com.sun.net.httpserver.HttpExchange;
import io.caxton.server.error.RefusedException;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import java.util.zip.InflaterInputStream;
import java.util.zip.ZipException;

/** Reads the headers and the body of a request as text, without guessing or replacing anything. */
final class RequestText {
  /** The largest request as base64, with space for indentation. */
  private static final int BODY_BYTES_MAX = 4 << 20;

  private static final Pattern CHARSET =
      Pattern.compile("(?i);\\s*charset\\s*=\\s*[\"']?([^\"';,\\s]+)");

  /** A body that is rejected with a more specific status than 400. */
  static final class UnreadableException extends IOException {
    private static final long serialVersionUID = 1L;

    final int status;
    final RefusedException refusal;

    UnreadableException(int status, String field, String message) {
      this.status = status;
      refusal = RefusedException.invalid(field, message);
    }
  }

  private RequestText() {}

  /** A header that can have only one value. */
  static Optional<String> header(HttpExchange exchange, String name) {
    List<String> values = exchange.getRequestHeaders().get(name);
    if (values != null && Set.copyOf(values).size() > 1) {
      throw StrictJson.conflict(name);
    }
    return Optional.ofNullable(values).map(List::getFirst);
  }

  /** All lines of a header, joined by commas; empty if there are none. */
  static String joined(HttpExchange exchange, String name) {
    List<String> values = exchange.getRequestHeaders().get(name);
    return values == null ? "" : String.join(",", values);
  }

  static String body(HttpExchange exchange) throws IOException {
    byte[] bytes = limited(exchange.getRequestBody());
    return bytes.length == 0
        ? ""
        : decode(
            decompress(bytes, joined(exchange, "Content-Encoding")),
            charset(joined(exchange, "Content-Type")),
            "body");
  }

  private static byte[] limited(InputStream in) throws IOException {
    byte[] bytes = in.readNBytes(BODY_BYTES_MAX + 1);
    if (bytes.length > BODY_BYTES_MAX) {
      throw new UnreadableException(
          413,
          "body",
          "exceeds the limit of " + BODY_BYTES_MAX + " bytes: split it into smaller requests");
    }
    return bytes;
  }

  private static byte[] decompress(byte[] bytes, String coding) throws IOException {
    if (coding.isEmpty()) {
      return bytes;
    }
    InputStream raw = new ByteArrayInputStream(bytes);
    try (InputStream in =
        switch (coding.toLowerCase(Locale.ROOT)) {
          // Some clients name their character set in this header.
          case "identity", "utf-8" -> raw;
          case "gzip", "x-gzip" -> new GZIPInputStream(raw);
          case "deflate" -> new InflaterInputStream(raw);
          default ->
              throw new UnreadableException(
                  415,
                  "Content-Encoding",
                  "is " + coding + "; use gzip, deflate or no compression");
        }) {
      return limited(in);
    } catch (ZipException | EOFException e) {
      throw RefusedException.invalid(
          "body", "is not valid " + coding + " data, although Content-Encoding says so");
    }
  }

  private static Charset charset(String contentType) throws UnreadableException {
    if (contentType.indexOf(';') < 0) {
      return StandardCharsets.UTF_8;
    }
    Matcher named = CHARSET.matcher(contentType);
    try {
      return named.find() ? Charset.forName(named.group(1)) : StandardCharsets.UTF_8;
    } catch (IllegalArgumentException e) {
      throw new UnreadableException(
          415, "Content-Type", "has the unknown charset " + named.group(1) + "; use UTF-8");
    }
  }

  static String decode(byte[] bytes, Charset charset, String field) {
    ByteBuffer input = ByteBuffer.wrap(bytes);
    try {
      return charset.newDecoder().decode(input).toString();
    } catch (CharacterCodingException e) {
      throw RefusedException.invalid(
          field,
          "is not valid %s at offset %d (byte 0x%02X): encode text as UTF-8 and binary data as base64"
              .formatted(charset, input.position(), input.get()));
    }
  }
}
