package io.caxton.client.cli.demo;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.v1.Compensation;
import io.caxton.v1.NewSagaStep;
import io.caxton.v1.NewTask;
import io.caxton.v1.Queue;
import io.caxton.v1.RetryPolicy;
import io.caxton.v1.Schedule;
import io.caxton.v1.ScheduleSpec;
import io.caxton.v1.SubmitSagaRequest;
import java.util.List;
import java.util.OptionalLong;

/** What the shop begins with, some of it stuck on purpose, and how a book is sold. */
final class Shelf {
  private static final List<String> BOOKS =
      List.of("Dubliners", "Emma", "Middlemarch", "Walden", "Kim", "Villette", "Candide");

  private static final RetryPolicy TWICE = RetryPolicy.newBuilder().setAttemptsMax(2).build();

  private Shelf() {}

  static String book(int number) {
    return BOOKS.get(number % BOOKS.size());
  }

  /** Again at the next start: the same ids are no second tasks. */
  static void fill(CaxtonClient client) {
    CaxtonException.join(
        client.queues().put(Queue.newBuilder().setName("letters").setRetry(TWICE).build()));
    CaxtonException.join(client.queues().put(Queue.newBuilder().setName("newsletter").build()));
    CaxtonException.join(client.queues().pause("newsletter"));
    for (int i = 1; i <= 5; i++) {
      submit(client, task("newsletter", "the newsletter, part " + i).setId("newsletter-" + i));
    }
    submit(
        client,
        task("orders", "Emma, in Japanese").setId("translate-emma").setCapability("japanese"));
    submit(
        client, task("orders", "open the doors").setId("open-tomorrow").setDelayMillis(43_200_000));
    schedule(client, "count-the-till", 15_000, task("money", "count the till"));
    schedule(client, "wind-the-clock", 86_400_000, task("orders", "wind the clock"));
    CaxtonException.join(client.schedules().pause("wind-the-clock", "the clock is being repaired"));
  }

  private static NewTask.Builder task(String queue, String text) {
    return NewTask.newBuilder().setQueue(queue).setPayload(ByteString.copyFromUtf8(text));
  }

  private static void submit(CaxtonClient client, NewTask.Builder task) {
    CaxtonException.join(client.tasks().submit(task.build()));
  }

  private static void schedule(CaxtonClient client, String id, long millis, NewTask.Builder task) {
    ScheduleSpec.Every every = ScheduleSpec.Every.newBuilder().setEveryMillis(millis).build();
    CaxtonException.join(
        client
            .schedules()
            .put(
                Schedule.newBuilder()
                    .setId(id)
                    .setSpec(ScheduleSpec.newBuilder().setEvery(every))
                    .setTask(task)
                    .build(),
                OptionalLong.empty()));
  }

  /**
   * The book is put aside, paid and sent. Where the card is refused it goes back on the shelf, and
   * of some somebody has to decide by hand.
   */
  static void sell(CaxtonClient client, String id, int number, boolean refused) {
    String aside = number % 2 == 0 ? "put it back" : "pay the deposit back: the bank is closed";
    Compensation undo =
        Compensation.newBuilder()
            .setPayload(ByteString.copyFromUtf8(aside))
            .setRetry(TWICE)
            .build();
    String paid = refused ? "charge: the card is refused" : "charge the card";
    CaxtonException.join(
        client
            .sagas()
            .submit(
                SubmitSagaRequest.newBuilder()
                    .setSagaId(id)
                    .addSteps(step(task("orders", "reserve " + book(number))).setCompensation(undo))
                    .addSteps(step(task("money", paid)))
                    .addSteps(step(task("letters", "send " + book(number))))
                    .build()));
  }

  private static NewSagaStep.Builder step(NewTask.Builder task) {
    return NewSagaStep.newBuilder().setTask(task);
  }
}
