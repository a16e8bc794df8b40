package io.caxton.jepsen.bench.capacity;

import io.caxton.v1.Charge;
import io.caxton.v1.NewTask;
import java.time.Duration;
import java.util.List;

/** The features of each numbered task. The kinds alternate, so every batch contains all of them. */
record TaskMix(List<Kind> kinds, int payloadBytes, int sharedKeys) {
  static final Charge CHARGE =
      Charge.newBuilder().setKey("capacity").setUnit("tokens").setAmount(1).build();
  private static final long TIMEOUT_MILLIS = Duration.ofDays(7).toMillis();

  enum Kind {
    PLAIN,
    TIMEOUTS,
    CAPABILITY,
    CHARGED,
    CHOSEN_ID,
    OWN_KEY,
    SHARED_KEY,
    COMBINED
  }

  NewTask.Builder task(int number) {
    NewTask.Builder task = NewTask.newBuilder().setPayload(Contents.of(number, payloadBytes));
    return switch (kind(number)) {
      case PLAIN -> task;
      case TIMEOUTS ->
          task.setStartTimeoutMillis(TIMEOUT_MILLIS).setTotalTimeoutMillis(TIMEOUT_MILLIS);
      case CAPABILITY -> task.setCapability(Load.CAPABILITY);
      case CHARGED -> task.addCharges(CHARGE);
      case CHOSEN_ID -> task.setId(Contents.id(number));
      case OWN_KEY -> task.setOrderingKey(Contents.id(number));
      case SHARED_KEY -> task.setOrderingKey("shared-" + lane(number));
      case COMBINED ->
          task.setId(Contents.id(number))
              .setOrderingKey(Contents.id(number))
              .setCapability(Load.CAPABILITY)
              .addCharges(CHARGE)
              .setTotalTimeoutMillis(TIMEOUT_MILLIS)
              .setDeadlineAfterMillis(TIMEOUT_MILLIS);
    };
  }

  /** The task's shared ordering key, counted from 1, or 0 if no other task can block it. */
  int lane(int number) {
    return kind(number) == Kind.SHARED_KEY ? 1 + number / kinds.size() % sharedKeys : 0;
  }

  boolean hasChosenId(int number) {
    return kind(number) == Kind.CHOSEN_ID || kind(number) == Kind.COMBINED;
  }

  private Kind kind(int number) {
    return kinds.get(number % kinds.size());
  }
}
