package io.caxton.state.order;

import io.caxton.state.pack.PackGroup;
import io.caxton.state.pack.RowBytes;
import io.caxton.state.pack.RowOrder;
import io.caxton.v1.Task;

/** How packed tasks are ordered in their files: as they are claimed, or forgotten. */
public final class TaskOrder implements RowOrder {
  /** Lower kinds are the priorities of plain ready tasks, and higher kinds have one state each. */
  public static final int ENDED = TaskKeys.PRIORITIES;

  private final TaskGlance glance = new TaskGlance();
  private RowBytes row;

  @Override
  public void look(RowBytes row) {
    this.row = row;
    glance.at(row.array(), row.from(), row.length());
  }

  @Override
  public String queue() {
    return glance.queue();
  }

  @Override
  public int kind(boolean legacy) {
    if (!legacy && !glance.isPlainReady()) {
      return ENDED + 1 + glance.stateNumber();
    }
    return glance.isFinished() ? ENDED : glance.priority();
  }

  @Override
  public boolean fitsLegacy() {
    return glance.isPlainReady() || glance.isPackedEnded();
  }

  @Override
  public byte[] legacyKeyPrefix(PackGroup group) {
    return (group.kind() == ENDED
            ? TaskKeys.inQueue(TaskKeys.FINISHED, group.queue())
            : TaskKeys.plain(group.queue(), group.kind()))
        .build();
  }

  @Override
  public long order() {
    return glance.order();
  }

  @Override
  public long tick() {
    return glance.finishedTick();
  }

  @Override
  public long submittedPosition() {
    return glance.submittedPosition();
  }

  @Override
  public long submittedWallMillis() {
    return glance.submittedWallMillis();
  }

  @Override
  public int stateNumber() {
    return glance.stateNumber();
  }

  @Override
  public long finishedWallMillis() {
    return glance.isFinished() && glance.finishedWallMillis() == 0
        ? Long.MAX_VALUE
        : glance.finishedWallMillis();
  }

  @Override
  public long[] terms() {
    return glance.hasTerms() ? TaskTerms.of(row.parse(Task.parser())) : new long[0];
  }
}
