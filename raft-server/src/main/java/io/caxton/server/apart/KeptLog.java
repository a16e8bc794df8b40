package io.caxton.server.apart;

import io.caxton.frame.FrameFile;
import io.caxton.state.value.VersionVectors;
import io.caxton.v1.Dot;
import io.caxton.v1.KeptCall;
import io.caxton.v1.KeptCalls;
import io.caxton.v1.VersionVector;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The calls that this node holds until they are merged: its own and its part's, each after all that
 * it has seen. Its methods wait for the disk; the numbers are there for any thread at once.
 */
final class KeptLog implements AutoCloseable {
  /**
   * @param next where the calls after these are
   */
  record Read(List<KeptCall> calls, Place next) {}

  /** A place of before the log was emptied is its beginning. */
  record Place(long emptied, long offset) {
    static final Place FIRST = new Place(0, 0);
  }

  private final Path path;
  private Optional<FrameFile> file = Optional.empty();
  private long emptied;
  private volatile VersionVector version = VersionVector.getDefaultInstance();
  private volatile long bytes;
  private volatile long sinceWallMillis;
  private long lastWallMillis;

  /** The file is made when there is something to keep. */
  KeptLog(Path path) throws IOException {
    this.path = path;
    if (Files.exists(path)) {
      FrameFile frames = file();
      for (Optional<FrameFile.Frame> frame = frames.read(0);
          frame.isPresent();
          frame = frames.read(frame.get().next())) {
        note(KeptCalls.parseFrom(frame.get().content()));
      }
    }
  }

  private FrameFile file() throws IOException {
    if (file.isEmpty()) {
      file = Optional.of(FrameFile.open(path));
    }
    return file.get();
  }

  private void note(KeptCalls frame) {
    VersionVector more = version;
    for (KeptCall call : frame.getCallsList()) {
      more = VersionVectors.with(more, call.getDot());
      lastWallMillis = Math.max(lastWallMillis, call.getWallMillis());
    }
    sinceWallMillis = sinceWallMillis == 0 ? frame.getSinceWallMillis() : sinceWallMillis;
    bytes = file.orElseThrow().size();
    version = more;
  }

  /** Without a position. */
  VersionVector version() {
    return version;
  }

  long bytes() {
    return bytes;
  }

  /** Of the split in which its first call was taken; 0 while it is empty. */
  long sinceWallMillis() {
    return sinceWallMillis;
  }

  /** The latest of its calls. */
  synchronized long lastWallMillis() {
    return lastWallMillis;
  }

  /** Returns when they are on disk. */
  synchronized void append(List<KeptCall> calls, long apartSinceWallMillis) throws IOException {
    if (!calls.isEmpty()) {
      KeptCalls frame =
          KeptCalls.newBuilder()
              .addAllCalls(calls)
              .setSinceWallMillis(apartSinceWallMillis)
              .build();
      file().append(frame.toByteArray());
      note(frame);
    }
  }

  /**
   * Appends those of another node that are new, up to the first gap.
   *
   * @param merged what the state has
   * @return what is here of their origins
   */
  synchronized VersionVector copy(
      List<KeptCall> calls, VersionVector merged, long apartSinceWallMillis) throws IOException {
    VersionVector has = Batches.within(calls, version, merged);
    List<KeptCall> added = new ArrayList<>();
    for (KeptCall call : calls) {
      Dot dot = call.getDot();
      if (VersionVectors.has(has, dot)) {
        continue;
      }
      if (dot.getNumber() > 1
          && !VersionVectors.has(has, dot.toBuilder().setNumber(dot.getNumber() - 1).build())) {
        break;
      }
      added.add(call);
      has = VersionVectors.with(has, dot);
    }
    append(added, apartSinceWallMillis);
    return has;
  }

  /** Whole frames, until they have so many bytes; none at the end. */
  synchronized Read read(Place from, int bytesMin) throws IOException {
    long first = from.emptied() == emptied ? from.offset() : 0;
    long at = first;
    List<KeptCall> calls = new ArrayList<>();
    while (at < bytes && at - first < bytesMin) {
      FrameFile.Frame frame = file().read(at).orElseThrow();
      calls.addAll(KeptCalls.parseFrom(frame.content()).getCallsList());
      at = frame.next();
    }
    return new Read(calls, new Place(emptied, at));
  }

  synchronized Place end() {
    return new Place(emptied, bytes);
  }

  /** Empties it if the state has all of it. */
  synchronized boolean forgetIfIn(VersionVector merged) throws IOException {
    if (!VersionVectors.hasAll(merged, version)) {
      return false;
    }
    file().clear();
    emptied++;
    version = VersionVector.getDefaultInstance();
    bytes = 0;
    sinceWallMillis = 0;
    return true;
  }

  @Override
  public synchronized void close() throws IOException {
    if (file.isPresent()) {
      file.get().close();
    }
  }
}
