package io.caxton.server.consensus;

import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Ends this very process. */
final class ProcessHalt implements Halt {
  private static final Logger LOG = LoggerFactory.getLogger(Halt.class);
  private static final int STATUS = 70;
  private static final long WORDS_NANOS = 1_000_000_000;

  @Override
  public void halt(String why, Throwable cause) {
    try {
      // The disk that the words go to may be what hangs.
      Thread.ofPlatform().daemon().start(ProcessHalt::haltSoon);
      LOG.error("FATAL, this node halts: {}{}", why, advice(cause), cause);
    } finally {
      Runtime.getRuntime().halt(STATUS);
    }
  }

  private static String advice(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (String.valueOf(cause.getMessage()).contains("No space left on device")) {
        return ". The disk is full. No acknowledged write is lost: free some space or enlarge the"
            + " disk, and start the node again";
      }
    }
    return "";
  }

  private static void haltSoon() {
    LockSupport.parkNanos(WORDS_NANOS);
    Runtime.getRuntime().halt(STATUS);
  }
}
