package io.caxton.client.agent.failure;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Captures an exception's classes by name, and builds an equivalent exception from them. */
final class Causes {
  private static final int CLASSES_MAX = 16;

  private Causes() {}

  static List<String> capture(Throwable error) {
    return Stream.<Class<?>>iterate(
            error.getClass(), Throwable.class::isAssignableFrom, Class::getSuperclass)
        .limit(CLASSES_MAX)
        .map(Class::getName)
        .toList();
  }

  /** Uses the first class that has a public constructor which keeps the message unchanged. */
  static Throwable rebuild(List<String> classes, String message) {
    Throwable cause =
        classes.stream()
            .flatMap(name -> instantiate(name, message).stream())
            .findFirst()
            .orElseGet(() -> new RuntimeException(message));
    // The current stack would differ between passes, and is not where the failure occurred.
    cause.setStackTrace(new StackTraceElement[0]);
    return cause;
  }

  private static Optional<Throwable> instantiate(String name, String message) {
    ClassLoader loader =
        Objects.requireNonNullElse(
            Thread.currentThread().getContextClassLoader(), Causes.class.getClassLoader());
    try {
      var constructor =
          Class.forName(name, false, loader)
              .asSubclass(Throwable.class)
              .getConstructor(String.class);
      constructor.trySetAccessible();
      return Optional.<Throwable>of(constructor.newInstance(message))
          .filter(error -> message.equals(error.getMessage()));
    } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
      return Optional.empty();
    }
  }
}
