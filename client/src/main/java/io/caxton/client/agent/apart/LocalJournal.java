package io.caxton.client.agent.apart;

import io.caxton.client.CaxtonException;
import io.caxton.client.Fleet;
import io.caxton.frame.FrameFile;
import io.caxton.v1.KeptStep;
import io.caxton.v1.MergeStepsRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;

/**
 * The files in which an agent keeps its steps while it is apart, one for each epoch. A frame is one
 * {@link KeptStep}. A file goes when the leader has all of it.
 */
public final class LocalJournal {
  private static final String SUFFIX = ".steps";
  private static final int STEPS_A_CALL = 250;
  private static final int BYTES_A_CALL = 512 << 10;

  /**
   * Steps for one call.
   *
   * @param next where those after them are
   */
  record Batch(List<KeptStep> steps, long next) {}

  private final Fleet fleet;
  private final String agentId;
  private final Path folder;
  private final long bytesMax;
  private final String prefix;
  private final ReentrantLock bringing = new ReentrantLock();

  /** Makes the folder: a slip in its name shows at the start, not in a split. */
  public LocalJournal(Fleet fleet, String agentId, Path folder, long bytesMax) {
    this.fleet = fleet;
    this.agentId = agentId;
    this.folder = folder;
    this.bytesMax = bytesMax;
    // An id has characters that a file's name cannot have, and may be too long for one.
    String owner = (fleet.name().isEmpty() ? "default" : fleet.name()) + '/' + agentId;
    prefix = UUID.nameUUIDFromBytes(owner.getBytes(StandardCharsets.UTF_8)) + "-";
    try {
      FrameFile.syncFolder(Files.createDirectories(folder));
      Files.delete(Files.createTempFile(folder, "probe", ".tmp"));
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "agent " + agentId + " cannot write its local journal in " + folder + ": " + e, e);
    }
  }

  long bytesMax() {
    return bytesMax;
  }

  FrameFile open(long epoch) throws IOException {
    return FrameFile.open(folder.resolve(prefix + "%019d".formatted(epoch) + SUFFIX));
  }

  static Batch read(FrameFile file, long from) throws IOException {
    List<KeptStep> steps = new ArrayList<>();
    long at = from;
    while (at < file.size() && steps.size() < STEPS_A_CALL) {
      FrameFile.Frame frame = file.read(at).orElseThrow();
      if (!steps.isEmpty() && frame.next() - from > BYTES_A_CALL) {
        break;
      }
      steps.add(KeptStep.parseFrom(frame.content()));
      at = frame.next();
    }
    return new Batch(steps, at);
  }

  MergeStepsRequest.Builder request(Batch batch) {
    return MergeStepsRequest.newBuilder().setAgentId(agentId).addAllSteps(batch.steps());
  }

  /**
   * Brings the leader all files that no living epoch holds, the oldest first.
   *
   * @throws CaxtonException if it does not take them now; they stay
   * @throws IllegalStateException if one cannot be read
   */
  public void bringIn() {
    bringing.lock();
    try (Stream<Path> files = Files.list(folder)) {
      for (Path path :
          files
              .filter(file -> file.getFileName().toString().startsWith(prefix))
              .sorted()
              .toList()) {
        try (FrameFile file = FrameFile.open(path)) {
          bringIn(file);
          Files.deleteIfExists(path);
        } catch (FrameFile.Held byAnotherInstance) {
          // That one brings it.
        }
      }
    } catch (IOException e) {
      throw new IllegalStateException(
          "agent "
              + agentId
              + " cannot read its local journal of steps recorded during a network partition: "
              + e.getMessage()
              + ". To start without those steps, move the file to another directory",
          e);
    } finally {
      bringing.unlock();
    }
  }

  private void bringIn(FrameFile file) throws IOException {
    long backWallMillis = System.currentTimeMillis();
    long backNanos = System.nanoTime();
    Batch batch = read(file, 0);
    long apartMillis =
        batch.steps().isEmpty()
            ? 0
            : Math.max(0, backWallMillis - batch.steps().getFirst().getWallMillis());
    for (; !batch.steps().isEmpty(); batch = read(file, batch.next())) {
      CaxtonException.join(
          fleet
              .commits()
              .merge(
                  request(batch)
                      .setMore(batch.next() < file.size())
                      .setApartMillis(apartMillis)
                      .setBackMillis(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - backNanos))
                      .build()));
    }
  }
}
