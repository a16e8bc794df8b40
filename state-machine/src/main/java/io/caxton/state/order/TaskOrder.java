package io.caxton.state.order;

import io.caxton.state.pack.RowBytes;
import io.caxton.state.pack.RowOrder;

/** How packed tasks are ordered in their files: as they are claimed, or forgotten. */
public final class TaskOrder implements RowOrder {
  /** Those below are priorities. */
  public static final int ENDED = ReadyTasks.PRIORITIES;

  private final TaskGlance glance = new TaskGlance();

  @Override
  public void look(RowBytes row) {
    glance.at(row.array(), row.from(), row.length());
  }

  @Override
  public String queue() {
    return glance.queue();
  }

  @Override
  public int kind() {
    return glance.isFinished() ? ENDED : glance.priority();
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
}
