package io.caxton.client.trace;

import org.slf4j.MDC;

/** The run that a thread works for, which is also in SLF4J's MDC if the program has SLF4J. */
public final class LogContext {
  private static final String MDC_KEY = "run_id";
  private static final boolean HAS_SLF4J = hasSlf4j();
  private static final ThreadLocal<String> RUN_ID = ThreadLocal.withInitial(() -> "");

  private LogContext() {}

  private static boolean hasSlf4j() {
    try {
      Class.forName("org.slf4j.MDC");
      return true;
    } catch (ClassNotFoundException | LinkageError none) {
      return false;
    }
  }

  /** Empty outside a run. */
  public static String runId() {
    return RUN_ID.get();
  }

  public static CurrentTrace.Scope enter(String runId) {
    String before = runId();
    if (before.equals(runId)) {
      return () -> {};
    }
    set(runId);
    return () -> set(before);
  }

  private static void set(String runId) {
    RUN_ID.set(runId);
    if (HAS_SLF4J && runId.isEmpty()) {
      MDC.remove(MDC_KEY);
    } else if (HAS_SLF4J) {
      MDC.put(MDC_KEY, runId);
    }
  }

  /** Returns work for another thread, which logs for the same run as this one. */
  public static Runnable carry(Runnable work) {
    String runId = runId();
    return () -> {
      try (CurrentTrace.Scope logs = enter(runId)) {
        work.run();
      }
    };
  }
}
