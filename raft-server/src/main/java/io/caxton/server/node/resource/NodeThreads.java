package io.caxton.server.node.resource;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * The threads of a node that no room has for itself.
 *
 * @param replies answer callers and perform effects; nothing may wait there
 * @param control one: begins and ends leaderships, in order
 * @param background one: reads the whole state for its digest
 * @param calls where gRPC calls come in
 * @param blocking for whatever waits for a disk or another node
 */
public record NodeThreads(
    ExecutorService replies,
    ExecutorService control,
    ExecutorService background,
    ExecutorService calls,
    ExecutorService blocking)
    implements AutoCloseable {
  public static NodeThreads start() {
    return new NodeThreads(
        threads("caxton-reply", 2),
        threads("caxton-control", 1),
        threads("caxton-digest", 1),
        threads("caxton-call", 4),
        Executors.newVirtualThreadPerTaskExecutor());
  }

  private static ExecutorService threads(String name, int count) {
    return Executors.newFixedThreadPool(
        count, task -> Thread.ofPlatform().name(name).daemon().unstarted(task));
  }

  /** Lets what is under way finish; a digest is given up. */
  @Override
  public void close() {
    replies.shutdown();
    control.shutdown();
    background.shutdownNow();
    calls.shutdown();
  }
}
