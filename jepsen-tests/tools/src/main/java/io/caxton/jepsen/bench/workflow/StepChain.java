package io.caxton.jepsen.bench.workflow;

import java.util.Base64;
import java.util.function.Supplier;

/**
 * The measured workflow; {@code steps.mjs} is its JavaScript twin. Each step derives pseudo-random
 * text from the previous result, so the last result depends on the input and on every step.
 */
final class StepChain {
  interface Recorder {
    String record(String key, Supplier<String> step);
  }

  private StepChain() {}

  static String input(WorkflowCase work, long number, int bytes) {
    String header = work.steps() + ":" + work.resultBytes() + ":" + number + ":";
    return header + derive(header, Math.max(0, bytes - header.length()));
  }

  static String run(String input, Recorder recorder) {
    String[] header = input.split(":", 3);
    int steps = Integer.parseInt(header[0]);
    int bytes = Integer.parseInt(header[1]);
    String result = input;
    for (int step = 0; step < steps; step++) {
      String previous = result;
      result = recorder.record("step-" + step, () -> derive(previous, bytes));
    }
    return result;
  }

  static void verify(String input, String result) {
    if (!run(input, (key, step) -> step.get()).equals(result)) {
      throw new IllegalStateException("a workflow returned a wrong result: " + result);
    }
  }

  private static String derive(String previous, int length) {
    int state = previous.hashCode();
    byte[] bytes = new byte[Math.ceilDiv(length * 3, 4)];
    for (int i = 0; i < bytes.length; i++) {
      state = state * 1_664_525 + 1_013_904_223;
      bytes[i] = (byte) (state >>> 24);
    }
    return Base64.getUrlEncoder().encodeToString(bytes).substring(0, length);
  }
}
