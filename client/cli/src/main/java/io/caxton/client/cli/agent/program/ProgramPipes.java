package io.caxton.client.cli.agent.program;

import com.google.protobuf.ByteString;
import io.caxton.client.agent.FinalFailure;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Starts a program, writes its input and collects its output, without ever blocking on either. */
final class ProgramPipes implements AutoCloseable {
  /**
   * The limit for a result that goes to a store. Without a store, the cluster accepts much less.
   */
  private static final int RESULT_BYTES_MAX = 256 << 20;

  private static final Executor THREADS =
      work -> Thread.ofPlatform().daemon().name("caxton-program").start(work);

  private final Process program;
  private final Process relay;
  private final ErrorOutput errors = new ErrorOutput();
  private final CompletableFuture<ByteString> output;
  private final CompletableFuture<Void> errorsRead;

  ProgramPipes(ProcessBuilder builder, ByteString payload) throws IOException {
    // Java closes a process's pipes when it exits, which would lose output that is still passing
    // through a child such as tee. Nor can it interrupt a read. Reading through cat solves both.
    List<Process> pipeline =
        ProcessBuilder.startPipeline(List.of(builder, ProgramLauncher.script("exec cat")));
    program = pipeline.getFirst();
    relay = pipeline.getLast();
    errorsRead = CompletableFuture.runAsync(this::readErrors, THREADS);
    output = CompletableFuture.supplyAsync(this::readOutput, THREADS);
    THREADS.execute(() -> write(payload));
  }

  Process program() {
    return program;
  }

  ErrorOutput errors() {
    return errors;
  }

  /** Waits until every process has closed the program's output, at most for the given time. */
  void awaitEnd(Duration atMost) {
    CompletableFuture.allOf(output, errorsRead)
        .exceptionally(reportedByResult -> null)
        .completeOnTimeout(null, atMost.toMillis(), TimeUnit.MILLISECONDS)
        .join();
  }

  /** Stops reading and returns the output. */
  ByteString result() {
    close();
    ByteString result = output.join();
    if (result.size() > RESULT_BYTES_MAX) {
      throw new FinalFailure(
          "the program wrote more than " + RESULT_BYTES_MAX + " bytes to standard output");
    }
    return result;
  }

  /** The relay can be hit by a signal for the agent while it starts, and output is lost then. */
  int relayExitCode() {
    close();
    return relay.onExit().join().exitValue();
  }

  private ByteString readOutput() {
    // Closing the pipe at the limit ends a program that writes endlessly.
    try (InputStream in = relay.getInputStream()) {
      return ByteString.copyFrom(in.readNBytes(RESULT_BYTES_MAX + 1));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the program's output", e);
    }
  }

  private void readErrors() {
    byte[] buffer = new byte[8_192];
    try (InputStream in = program.getErrorStream()) {
      // Java needs this monitor to close the pipe at the program's exit.
      synchronized (in) {
        for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
          errors.add(buffer, length);
          System.err.write(buffer, 0, length);
        }
      }
    } catch (IOException closed) {
      // The program has ended.
    }
  }

  private void write(ByteString payload) {
    try (OutputStream in = program.getOutputStream()) {
      payload.writeTo(in);
    } catch (IOException notRead) {
      // A program does not have to read its input.
    }
  }

  /** Uses the handles, because destroying a Process also discards its unread output. */
  @Override
  public void close() {
    program.toHandle().destroyForcibly();
    relay.toHandle().destroyForcibly();
  }
}
