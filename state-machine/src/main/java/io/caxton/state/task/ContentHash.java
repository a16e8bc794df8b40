package io.caxton.state.task;

import com.google.protobuf.CodedOutputStream;
import io.caxton.state.hash.Hash64;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.replica.Progress;
import io.caxton.text.Envelope;
import io.caxton.v1.NewTask;
import io.caxton.v1.Task;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * The hash by which the same id with the same content is recognised: of all but the id and the
 * trace, for who submits again does so in another one.
 */
final class ContentHash {
  private static final int SCRATCH_BYTES_MAX = 64 << 10;

  private final Progress progress;
  private byte[] scratch = new byte[1 << 10];

  ContentHash(Progress progress) {
    this.progress = progress;
  }

  long of(NewTask given) {
    NewTask task = Envelope.isIn(given.getPayload()) ? Envelope.identity(given) : given;
    // Cutting the trace off the end is wrong for tasks with later fields, such as outcome_to.
    boolean strip =
        progress.featureLevel() >= FeatureLevel.TIMING && !task.getTraceparent().isEmpty();
    return hash(strip ? task.toBuilder().clearTraceparent().clearTracestate().build() : task);
  }

  /** A task that was stored before level 8 may have part of its own trace in its hash. */
  boolean matches(Task existing, NewTask task) {
    return existing.getContentHash() == of(task)
        || (progress.featureLevel() >= FeatureLevel.TIMING
            && existing.getContentHash()
                == hash(
                    task.toBuilder()
                        .setTraceparent(existing.getTraceparent())
                        .clearTracestate()
                        .build()));
  }

  private long hash(NewTask task) {
    int length = task.getSerializedSize();
    byte[] bytes = length <= scratch.length ? scratch : grow(length);
    CodedOutputStream out = CodedOutputStream.newInstance(bytes, 0, length);
    try {
      task.writeTo(out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Hash64.of(bytes, idBytes(task), length - traceBytes(task), 0);
  }

  private byte[] grow(int length) {
    byte[] bytes = new byte[Integer.highestOneBit(length) * 2];
    if (bytes.length <= SCRATCH_BYTES_MAX) {
      scratch = bytes;
    }
    return bytes;
  }

  /** The id is field 1 and stands first: tag, length, characters of ASCII. */
  private static int idBytes(NewTask task) {
    int characters = CodedOutputStream.computeStringSizeNoTag(task.getId());
    return task.getId().isEmpty() ? 0 : 1 + characters;
  }

  /** The trace has the highest number of all fields and stands last. */
  private int traceBytes(NewTask task) {
    return task.getTraceparent().isEmpty() || !progress.hasTraces()
        ? 0
        : CodedOutputStream.computeStringSize(
            NewTask.TRACEPARENT_FIELD_NUMBER, task.getTraceparent());
  }
}
