package io.caxton.client.codec;

/** Data does not match the requested type. Decoding the same data again fails the same way. */
public final class DecodeException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final String path;

  public DecodeException(String path, String problem) {
    this(path, problem, null);
  }

  public DecodeException(String path, String problem, Throwable cause) {
    super(path + ": " + problem, cause);
    this.path = path;
  }

  /** Returns the invalid field, such as {@code $.items[2].cents}. The whole value is {@code $}. */
  public String path() {
    return path;
  }
}
