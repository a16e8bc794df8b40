package io.caxton.client.agent.effect;

import io.caxton.client.OutcomeUnknown;
import io.caxton.client.agent.EffectFailed;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.EffectUnknown;
import java.io.EOFException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Decides from an exception's causes whether the other system may have acted. */
final class Causes {
  private static final int DEPTH_MAX = 100;

  private Causes() {}

  /** Returns the exception followed by its causes. */
  static List<Throwable> of(Throwable thrown) {
    return Stream.iterate(thrown, Objects::nonNull, Throwable::getCause).limit(DEPTH_MAX).toList();
  }

  /**
   * @param repeated whether this try repeats one whose outcome is still unknown
   */
  static boolean leaveDoubt(Throwable thrown, EffectPolicy policy, boolean repeated) {
    boolean cautious = policy.hold().isPresent() || policy.lookUp().isPresent();
    return of(thrown).stream()
        // The causes of a nested effect's exception have been judged by that effect.
        .takeWhile(cause -> !(cause instanceof EffectFailed || cause instanceof EffectUnknown))
        .anyMatch(
            cause ->
                isUnreachable(cause)
                    ? repeated
                    : lostResponse(cause) || (cautious && cause instanceof IOException));
  }

  private static boolean isUnreachable(Throwable cause) {
    return cause instanceof ConnectException
        || cause instanceof UnknownHostException
        || cause instanceof NoRouteToHostException;
  }

  private static boolean lostResponse(Throwable cause) {
    return cause instanceof InterruptedException
        || cause instanceof InterruptedIOException
        || cause instanceof SocketException
        || cause instanceof OutcomeUnknown
        || cause instanceof EOFException
        // gRPC has one exception type for all status codes.
        || String.valueOf(cause.getMessage()).startsWith("DEADLINE_EXCEEDED")
        || Stream.<Class<?>>iterate(cause.getClass(), Objects::nonNull, Class::getSuperclass)
            .anyMatch(type -> type.getSimpleName().endsWith("TimeoutException"));
  }
}
