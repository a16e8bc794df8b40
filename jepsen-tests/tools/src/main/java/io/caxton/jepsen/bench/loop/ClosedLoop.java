package io.caxton.jepsen.bench.loop;

import java.util.function.Function;

/** Each call is followed by the next one as soon as it is answered. */
public final class ClosedLoop extends Loop {
  public ClosedLoop(int slots) {
    super(slots);
  }

  @Override
  public void start(Function<Loop, Slot> newSlot) {
    for (int i = 0; i < slots(); i++) {
      newSlot.apply(this).send(System.nanoTime());
    }
  }

  @Override
  void free(Slot slot) {
    if (stopping()) {
      lost();
    } else {
      slot.send(System.nanoTime());
    }
  }
}
