package io.caxton.state.value;

import io.caxton.state.replica.Progress;
import io.caxton.v1.CommitRequest;
import io.caxton.v1.Dot;
import io.caxton.v1.KeptCall;
import io.caxton.v1.KeptStep;
import io.caxton.v1.SharedWrite;
import io.caxton.v1.UpdateValuesRequest;
import io.caxton.v1.VersionVector;
import java.util.HexFormat;

/**
 * Who made some changes, when, and what they had seen.
 *
 * @param write what each of their writes has beside its text
 */
public record Stamp(SharedWrite write) {
  /** Of what no state has yet. */
  static final long UNMERGED = Long.MAX_VALUE;

  /** Of a command of the majority, which has seen all that the state has. */
  public static Stamp together(Progress progress, String writer, long number) {
    return new Stamp(write(writer, number, progress.wallMillis(), progress.position()).build());
  }

  /**
   * @param position at which it is merged
   */
  public static Stamp of(KeptCall call, long position) {
    UpdateValuesRequest update = call.getUpdate();
    return new Stamp(
        write(update.getWriter(), update.getNumber(), call.getWallMillis(), position)
            .addDots(call.getDot())
            .setSeen(call.getSeen())
            .build());
  }

  /** An agent is the origin of its steps, wherever they were kept. */
  public static Stamp of(KeptStep step, long position) {
    CommitRequest commit = step.getCommit();
    Dot dot = Dot.newBuilder().setOrigin(commit.getWriter()).setNumber(commit.getNumber()).build();
    return new Stamp(
        write(commit.getWriter(), commit.getNumber(), step.getWallMillis(), position)
            .addDots(dot)
            .setSeen(VersionVector.newBuilder().setPosition(step.getPosition()).addDots(dot))
            .build());
  }

  private static SharedWrite.Builder write(
      String writer, long number, long wallMillis, long position) {
    return SharedWrite.newBuilder()
        .setWriter(writer)
        .setNumber(number)
        .setWallMillis(wallMillis)
        .setPosition(position);
  }

  /** Of the cluster's state, as far as one that was apart had seen it. */
  public long seenPosition() {
    return write.getSeen().getPosition();
  }

  boolean isApart() {
    return write.hasSeen();
  }

  /** Earlier changes of its own call count as seen. */
  boolean hasSeen(SharedWrite other) {
    if (!isApart() || other.getPosition() <= write.getSeen().getPosition()) {
      return true;
    }
    for (Dot dot : other.getDotsList()) {
      if (dot.equals(write.getDots(0)) || VersionVectors.has(write.getSeen(), dot)) {
        return true;
      }
    }
    return false;
  }

  /** Whether that is a write of another try of the same call. */
  boolean repeats(SharedWrite other) {
    return other.getNumber() == write.getNumber()
        && other.getWriter().equals(write.getWriter())
        && !other.getDotsList().contains(write.getDots(0));
  }

  /**
   * Sorts the items of a list, and is the same whenever the item is merged.
   *
   * @param index of the change in its call
   */
  String place(long wallMillis, int index) {
    HexFormat hex = HexFormat.of();
    Dot dot = isApart() ? write.getDots(0) : Dot.getDefaultInstance();
    return hex.toHexDigits(wallMillis, 12)
        + hex.toHexDigits(isApart() ? write.getSeen().getPosition() : write.getPosition(), 14)
        + (isApart() ? '~' + dot.getOrigin() + hex.toHexDigits(dot.getNumber()) : "")
        + hex.toHexDigits(index, 3);
  }
}
