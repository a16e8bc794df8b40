package io.caxton.jepsen.soak;

/** The cluster broke a guarantee. Any other exception means that the test itself failed. */
final class Violation extends RuntimeException {
  private static final long serialVersionUID = 1;

  Violation(String message) {
    super(message);
  }
}
