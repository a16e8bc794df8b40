package io.caxton.state.run;

import io.caxton.state.body.BodyStore;
import io.caxton.state.hash.Hash64;
import io.caxton.state.result.Refusals;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.Part;
import io.caxton.v1.Refusal;
import io.caxton.v1.RunItem;
import io.caxton.v1.StoredRun;
import io.caxton.v1.Task;
import java.util.Optional;

/** What handlers say on the way, as bodies of a stream. */
final class RunParts {
  private static final long BYTES_MAX = 64 << 20;

  /** Every run of a task reads the output that it inherits. */
  private static final long INHERITED_BYTES_MAX = 64 << 10;

  private final BodyStore bodies;

  RunParts(BodyStore bodies) {
    this.bodies = bodies;
  }

  Optional<Refusal> add(StoredRun.Builder run, RunItem item) {
    Part part = item.getPart();
    boolean goesOn = run.getPartToken() == item.getToken() && run.getPartFence() == item.getFence();
    if (goesOn && part.getSeq() <= run.getPartNumber()) {
      return Optional.empty();
    }
    if (part.getOffsetBytes() > run.getTextBytes()) {
      return Optional.of(
          Refusals.of(
              ErrorReason.INVALID_ARGUMENT,
              "offset_bytes is "
                  + part.getOffsetBytes()
                  + "; the text ends at "
                  + run.getTextBytes()));
    }
    if (run.getPartsBytes() - run.getHiddenPartsBytes() + part.getSerializedSize() > BYTES_MAX) {
      return Optional.of(Refusals.limit("bytes of a run's parts", BYTES_MAX));
    }
    append(
        run.setPartToken(item.getToken())
            .setPartNumber(part.getSeq())
            .setKeepsOutput(part.getSpansCount() > 0),
        part.toBuilder().setFence(item.getFence()));
    return Optional.empty();
  }

  /** What an earlier attempt said does not stand for a last one that said nothing. */
  void close(StoredRun.Builder run, Task ended) {
    if (run.getTextBytes() > 0 && !run.getKeepsOutput() && run.getPartFence() != ended.getFence()) {
      append(run, Part.newBuilder().setFence(ended.getFence()));
    }
  }

  /**
   * Passes the stream to the task's next run. Long output starts again, but stays for readers that
   * are behind.
   */
  void handOver(StoredRun.Builder from, StoredRun.Builder to) {
    long unused = to.getOrder();
    to.setOrder(from.getOrder())
        .setParts(from.getParts())
        .setPartsBytes(from.getPartsBytes())
        .setPartsHash(from.getPartsHash())
        .setTextBytes(from.getTextBytes())
        .setHiddenParts(from.getHiddenParts())
        .setHiddenPartsBytes(from.getHiddenPartsBytes())
        .setDeletedParts(from.getDeletedParts())
        .setKeepsOutput(true);
    from.setOrder(unused)
        .clearParts()
        .clearPartsBytes()
        .clearTextBytes()
        .clearEarlierParts()
        .clearHiddenParts()
        .clearHiddenPartsBytes()
        .clearDeletedParts();
    long shown = to.getPartsBytes() - to.getHiddenPartsBytes();
    if (shown > INHERITED_BYTES_MAX) {
      bodies.release(
          to.getOrder(),
          to.getHiddenParts() + 1,
          to.getHiddenParts() - to.getDeletedParts(),
          to.getHiddenPartsBytes());
      to.setDeletedParts(to.getHiddenParts())
          .setHiddenParts(to.getParts())
          .setPartsBytes(shown)
          .setHiddenPartsBytes(shown);
      append(to, Part.newBuilder());
    }
    to.setEarlierParts(to.getParts());
  }

  private void append(StoredRun.Builder run, Part.Builder part) {
    byte[] bytes = part.setSeq(run.getParts() + 1).build().toByteArray();
    bodies.appendIndexed(run.getOrder(), part.getSeq(), bytes);
    run.setParts(part.getSeq())
        .setPartsBytes(run.getPartsBytes() + bytes.length)
        .setPartsHash(Hash64.of(bytes, 0, bytes.length, run.getPartsHash()))
        .setPartFence(part.getFence())
        .setTextBytes(part.getOffsetBytes() + part.getBody().size() + part.getDecryptedBytes());
  }
}
