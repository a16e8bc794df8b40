package io.caxton.client.cli.agent;

import com.google.protobuf.ByteString;
import io.caxton.client.agent.TaskContext;
import io.caxton.client.agent.TaskHandler;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Does each task with a process of a program: payload in, result out. */
final class ProgramHandler implements TaskHandler {
  /** Of a result that goes to a store; without one the cluster refuses much less. */
  private static final int RESULT_BYTES_MAX = 256 << 20;

  private final List<String> program;
  private final PrintWriter log;

  /**
   * @param log gets what the processes write to standard error, and a line for each task
   */
  ProgramHandler(List<String> program, PrintWriter log) {
    this.program = List.copyOf(program);
    this.log = log;
  }

  /** Its text is the reason that the task shows. */
  private static final class ProgramFailure extends Exception {
    private static final long serialVersionUID = 1;

    ProgramFailure(String message) {
      super(message);
    }

    @Override
    public String toString() {
      return getMessage();
    }
  }

  @Override
  public ByteString handle(TaskContext task) throws Exception {
    ByteString payload = task.payload();
    Process process = start(task);
    try {
      CompletableFuture<ByteString> result = aside(() -> read(process.getInputStream()));
      CompletableFuture<String> lastWords = aside(() -> passOn(process.errorReader()));
      aside(() -> write(payload, process.getOutputStream()));
      int exitCode = process.waitFor();
      String words = lastWords.get();
      if (exitCode != 0) {
        String reason = "exit code " + exitCode + (words.isEmpty() ? "" : ": " + words);
        log.println(task.taskId() + " failed, " + reason);
        throw new ProgramFailure(reason);
      }
      ByteString bytes = result.get();
      log.println(task.taskId() + " done");
      return bytes;
    } finally {
      process.descendants().forEach(ProcessHandle::destroy);
      process.destroy();
    }
  }

  private Process start(TaskContext task) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(program);
    builder.environment().put("CAXTON_TASK_ID", task.taskId());
    builder.environment().put("CAXTON_TASK_QUEUE", task.queue());
    builder.environment().put("CAXTON_TASK_ATTEMPT", Integer.toString(task.attempt()));
    if (!task.traceparent().isEmpty()) {
      builder.environment().put("TRACEPARENT", task.traceparent());
    }
    return builder.start();
  }

  private static <T> CompletableFuture<T> aside(Supplier<T> work) {
    return CompletableFuture.supplyAsync(
        work, run -> Thread.ofPlatform().daemon().name("caxton-program").start(run));
  }

  private static ByteString read(InputStream output) {
    try (output) {
      ByteString bytes = ByteString.copyFrom(output.readNBytes(RESULT_BYTES_MAX));
      // A program that cannot write would never end.
      if (output.transferTo(OutputStream.nullOutputStream()) > 0) {
        throw new IOException("the result has more than " + RESULT_BYTES_MAX + " bytes");
      }
      return bytes;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String passOn(BufferedReader errors) {
    String last = "";
    try (errors) {
      for (String line = errors.readLine(); line != null; line = errors.readLine()) {
        log.println(line);
        last = line.isBlank() ? last : line;
      }
    } catch (IOException ended) {
      // With its process.
    }
    return last;
  }

  /** Not every program reads all of it. */
  private static boolean write(ByteString payload, OutputStream input) {
    try (input) {
      payload.writeTo(input);
      return true;
    } catch (IOException notRead) {
      return false;
    }
  }
}
