package io.caxton.text;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Text as editors, Windows and spreadsheets save it. A mark at its beginning says that it is UTF-8
 * or UTF-16; without one it is UTF-8, and what is not is refused, not guessed.
 */
public final class SavedText {
  private static final byte[] UTF_8 = {(byte) 0xef, (byte) 0xbb, (byte) 0xbf};
  private static final byte[] UTF_16LE = {(byte) 0xff, (byte) 0xfe};
  private static final byte[] UTF_16BE = {(byte) 0xfe, (byte) 0xff};

  private SavedText() {}

  /**
   * The same text in UTF-8 and without a mark. What has none is passed on as it comes, unchecked.
   *
   * @throws IllegalArgumentException if it is marked as UTF-16 and is none
   */
  public static InputStream utf8(InputStream in) throws IOException {
    byte[] head = in.readNBytes(2);
    if (Arrays.equals(head, UTF_16LE)) {
      return utf8(in, StandardCharsets.UTF_16LE);
    }
    if (Arrays.equals(head, UTF_16BE)) {
      return utf8(in, StandardCharsets.UTF_16BE);
    }
    if (Arrays.equals(head, Arrays.copyOf(UTF_8, 2))) {
      head = Arrays.copyOf(head, 3);
      if (in.readNBytes(head, 2, 1) == 0) {
        head = Arrays.copyOf(head, 2);
      } else if (Arrays.equals(head, UTF_8)) {
        return in;
      }
    }
    // Not pushed back: what a person types at a terminal must not wait for more.
    return new SequenceInputStream(new ByteArrayInputStream(head), in);
  }

  /**
   * Text of this encoding in UTF-8.
   *
   * @throws IllegalArgumentException if it is not of this encoding
   */
  public static InputStream utf8(InputStream in, Charset encoding) throws IOException {
    byte[] bytes = in.readAllBytes();
    try {
      String decoded = encoding.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
      boolean marked =
          Stream.of(UTF_8, UTF_16LE, UTF_16BE)
              .anyMatch(mark -> Arrays.equals(mark, Arrays.copyOf(bytes, mark.length)));
      if (decoded.startsWith("\ufffe") || (marked && !encoding.name().contains("UTF"))) {
        throw new IllegalArgumentException(
            "begins with the byte order mark of an encoding other than " + encoding.name());
      }
      ByteBuffer text =
          StandardCharsets.UTF_8.encode(
              decoded.startsWith("\ufeff") ? decoded.substring(1) : decoded);
      return new ByteArrayInputStream(text.array(), 0, text.limit());
    } catch (CharacterCodingException e) {
      throw new IllegalArgumentException("is not " + encoding.name(), e);
    }
  }

  /**
   * The whole of a small text.
   *
   * @throws IllegalArgumentException naming the line and what is wrong with it
   */
  public static String read(InputStream in) throws IOException {
    byte[] bytes = utf8(in).readAllBytes();
    Optional<String> fault = fault(bytes, 1);
    if (fault.isPresent()) {
      throw new IllegalArgumentException(fault.get());
    }
    return new String(bytes, StandardCharsets.UTF_8);
  }

  /** Why these bytes are no text, with the line where; empty if they are. */
  public static Optional<String> fault(byte[] bytes, long firstLine) {
    CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
    ByteBuffer rest = ByteBuffer.wrap(bytes);
    CharBuffer decoded = CharBuffer.allocate(Math.min(bytes.length, 8_192) + 1);
    CoderResult result = decoder.decode(rest, decoded, true);
    while (result.isOverflow()) {
      decoded.clear();
      result = decoder.decode(rest, decoded, true);
    }
    if (result.isError()) {
      return Optional.of(
          String.format(
              Locale.ROOT,
              "line %d is not UTF-8 (byte %02X)",
              line(bytes, rest.position(), firstLine),
              bytes[rest.position()]));
    }
    for (int i = 0; i < bytes.length; i++) {
      if (bytes[i] == 0) {
        return Optional.of(
            "line "
                + line(bytes, i, firstLine)
                + " has a zero byte, so the text may be UTF-16 without a byte order mark");
      }
    }
    return Optional.empty();
  }

  private static long line(byte[] bytes, int at, long firstLine) {
    long line = firstLine;
    for (int i = 0; i < at; i++) {
      if (bytes[i] == '\n') {
        line++;
      }
    }
    return line;
  }
}
