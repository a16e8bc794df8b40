package io.caxton.jepsen.bench.workflow;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.zip.CRC32;

/**
 * The measured workflow; {@code steps.mjs} and {@code steps.py} are its twins. Each step derives
 * pseudo-random text from the previous result, so the last result depends on the input and on every
 * step.
 */
final class StepChain {
  /** Each wait returns the text that it was given. */
  interface Recorder {
    String record(String key, Supplier<String> step);

    default String await(WorkflowShape kind, String key, String text, int port) {
      return text;
    }

    default List<String> children(List<String> texts) {
      return texts;
    }

    default void slowCall() {}
  }

  /** Steps select from this text, because generating it would dominate a Python worker. */
  private static final String NOISE = noise();

  private StepChain() {}

  static String input(WorkflowCase work, long number, int port, int bytes) {
    String header =
        work.steps()
            + ":"
            + work.resultBytes()
            + ":"
            + work.shape()
            + ":"
            + port
            + ":"
            + number
            + ":";
    return header + derive(header, Math.max(0, bytes - header.length()));
  }

  static String run(String input, Recorder recorder) {
    String[] header = input.split(":", 5);
    int steps = Integer.parseInt(header[0]);
    int bytes = Integer.parseInt(header[1]);
    WorkflowShape shape = WorkflowShape.valueOf(header[2]);
    if (shape == WorkflowShape.FANOUT) {
      List<String> texts = IntStream.range(0, steps).mapToObj(Integer::toString).toList();
      return derive(input + String.join("", recorder.children(texts)), bytes);
    }
    String result = input;
    for (int step = 0; step < steps; step++) {
      String previous = result;
      result =
          recorder.record(
              "step-" + step,
              () -> {
                if (shape == WorkflowShape.SLOW) {
                  recorder.slowCall();
                }
                return derive(previous, bytes);
              });
      if (shape != WorkflowShape.STEPS && shape != WorkflowShape.SLOW) {
        WorkflowShape kind = shape;
        if (shape == WorkflowShape.RECOVERY) {
          kind = step < steps - 1 ? WorkflowShape.CHILD : WorkflowShape.SIGNAL;
        }
        result +=
            recorder.await(kind, "wait-" + step, derive(result, 64), Integer.parseInt(header[3]));
      }
    }
    return result;
  }

  static void verify(String input, String result) {
    if (!run(input, (key, step) -> step.get()).equals(result)) {
      throw new IllegalStateException("a workflow returned a wrong result: " + result);
    }
  }

  private static String derive(String previous, int length) {
    CRC32 checksum = new CRC32();
    checksum.update(previous.getBytes(StandardCharsets.UTF_8));
    int start = (int) (checksum.getValue() % (NOISE.length() - length));
    return NOISE.substring(start, start + length);
  }

  private static String noise() {
    int state = 0;
    byte[] bytes = new byte[3 << 18];
    for (int i = 0; i < bytes.length; i++) {
      state = state * 1_664_525 + 1_013_904_223;
      bytes[i] = (byte) (state >>> 24);
    }
    return Base64.getUrlEncoder().encodeToString(bytes);
  }
}
