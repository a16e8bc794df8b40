package io.caxton.client.batch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.ClientTestBase;
import io.caxton.client.OutcomeUnknown;
import io.caxton.client.WhenFull;
import io.caxton.v1.Call;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.NewTask;
import io.caxton.v1.Submitted;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class BatcherTest extends ClientTestBase {
  @Test
  void shouldCarryManyItemsInFewCalls() {
    CaxtonClient client = connectManual(builder());

    cluster.node(0).pause();
    List<CompletableFuture<Submitted>> calls = submit(client, 5_000);
    cluster.node(0).resume();

    calls.forEach(timer::advanceUntilDone);
    assertThat(cluster.state().taskCount()).isEqualTo(5_001);
    // Three small calls leave at once, and five carry the rest.
    assertThat(cluster.state().executions()).isEqualTo(1 + 3 + 5);
    assertThat(client.itemsWaiting()).isZero();
  }

  @Test
  void shouldLoseNoItemThatArrivesWhileCallsEnd() {
    CaxtonClient client = client();

    submit(client, 5_000).forEach(CompletableFuture::join);

    assertThat(cluster.state().taskCount()).isEqualTo(5_000);
    assertThat(client.itemsWaiting()).isZero();
  }

  @Test
  void shouldHoldAFewItemsBackWhileACallIsUnderWayButNotMany() {
    CaxtonClient client = connectManual(builder());

    // a few wait for the answer, and then share a call
    cluster.node(0).pause();
    List<CompletableFuture<Submitted>> few = submit(client, 11);
    cluster.node(0).resume();
    few.forEach(timer::advanceUntilDone);
    int calls = cluster.state().executions();
    assertThat(calls).isEqualTo(1 + 2);
    awaitIdle(client);
    timer.advance(Duration.ofNanos(Linger.IDLE_NANOS + 1));

    // many do not: further calls leave beside the one under way
    cluster.node(0).pause();
    int requests = cluster.node(0).requests();
    List<CompletableFuture<Submitted>> many = submit(client, 40);
    await().until(() -> cluster.node(0).requests() == requests + 3);
    cluster.node(0).resume();
    many.forEach(timer::advanceUntilDone);
    assertThat(cluster.state().executions() - calls).isEqualTo(4);
  }

  @Test
  void shouldNotSendSmallCallsBesideLargeOnes() {
    CaxtonClient client = connectManual(builder().callsInFlight(100));

    cluster.node(0).pause();
    var second = client.tasks().submit(task("second"));
    List<CompletableFuture<Submitted>> calls = submit(client, 1_000);
    cluster.node(0).resume();

    second.join();
    calls.forEach(timer::advanceUntilDone);
    assertThat(cluster.state().taskCount()).isEqualTo(1_002);
    // Each has half as many as all before it; with 16 each they would be over 60.
    assertThat(cluster.state().executions()).isEqualTo(13);
  }

  @Test
  void shouldNotKeepItemsBehindLargeCallsThatAreHeldBack() {
    CaxtonClient client = connectManual(builder().callsInFlight(100));
    cluster.node(0).pause();
    List<CompletableFuture<Submitted>> calls = submit(client, 1_000);

    await().until(() -> cluster.node(0).lastSequence() == 12);

    for (int more = 0; more < 5; more++) {
      long last = cluster.node(0).lastSequence();
      calls.addAll(submit(client, 20));
      timer.advance(Duration.ofMillis(50));
      await().until(() -> cluster.node(0).lastSequence() == last + 1);
    }

    cluster.node(0).resume();
    calls.forEach(timer::advanceUntilDone);
  }

  @Test
  void shouldLetItemsThatComeOneAfterTheOtherShareCalls() {
    // After a shared call, items wait for others.
    CaxtonClient client = connectManual(builder());
    cluster.node(0).pause();
    List<CompletableFuture<Submitted>> shared = submit(client, 8);
    cluster.node(0).resume();
    shared.forEach(CompletableFuture::join);
    awaitIdle(client);
    int calls = cluster.state().executions();

    var one = client.tasks().submit(task("one"));
    timer.advance(Duration.ofNanos(Linger.WAIT_NANOS - 1));
    var other = client.tasks().submit(task("other"));
    timer.advance(Duration.ofNanos(1));

    one.join();
    other.join();
    assertThat(cluster.state().executions()).isEqualTo(calls + 1);
  }

  @Test
  void shouldSendEachItemAloneWhenToldNotToGather() {
    CaxtonClient client = open(builder().gather(false));

    submit(client, 200).forEach(CompletableFuture::join);

    assertThat(cluster.state().executions()).isEqualTo(200);
  }

  @Test
  void shouldGiveEachCallerItsOwnResult() {
    CaxtonClient client = client();
    client.tasks().submit(task("taken")).join();
    cluster.node(0).pause();
    List<CompletableFuture<Submitted>> good = submit(client, 50);
    var other =
        client
            .tasks()
            .submit(task("taken").toBuilder().setPayload(ByteString.copyFromUtf8("x")).build());
    var same = client.tasks().submit(task("taken"));
    cluster.node(0).resume();

    assertThat(failure(other).reason()).isEqualTo(ErrorReason.ALREADY_EXISTS);
    assertThat(same.join().getCreated()).isFalse();
    for (int i = 0; i < 50; i++) {
      assertThat(good.get(i).join().getTaskId()).isEqualTo("t" + i);
    }
  }

  @Test
  void shouldFailOnlyTheMalformedItemsOfARefusedCall() {
    // given malformed items that travel with good ones
    CaxtonClient client = connectManual(builder());
    cluster.node(0).pause();
    List<CompletableFuture<Submitted>> good = submit(client, 30);
    var bad = client.tasks().submit(malformed("bad1"));
    var worse = client.tasks().submit(malformed("bad2"));
    List<CompletableFuture<Submitted>> more = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      more.add(client.tasks().submit(task("more" + i)));
    }
    cluster.node(0).resume();

    more.forEach(timer::advanceUntilDone);
    good.forEach(timer::advanceUntilDone);

    // then each of them fails by itself
    assertThat(failure(bad).reason()).isEqualTo(ErrorReason.INVALID_ARGUMENT);
    assertThat(failure(worse).reason()).isEqualTo(ErrorReason.INVALID_ARGUMENT);
    assertThat(failure(bad).fieldViolations()).hasSize(1);
    assertThat(cluster.state().taskCount()).isEqualTo(41);
    // and what was sent again went under a sequence of its own
    assertThat(cluster.state().calls().stream().map(Call::getSequence)).doesNotHaveDuplicates();
  }

  @Test
  void shouldNotSendWhatItsCallerCancelled() {
    CaxtonClient client = connectManual(builder().callsInFlight(1));
    cluster.node(0).pause();
    var sent = client.tasks().submit(task("sent"));
    var cancelled = client.tasks().submit(task("cancelled"));
    var waiting = client.tasks().submit(task("waiting"));

    cancelled.cancel(false);
    cluster.node(0).resume();

    sent.join();
    waiting.join();
    assertThat(cluster.state().task("cancelled")).isEmpty();
    await().until(() -> client.itemsWaiting() == 0);
  }

  @Test
  void shouldRefuseAnItemThatNoCallCouldCarry() {
    NewTask huge = NewTask.newBuilder().setPayload(ByteString.copyFrom(new byte[3 << 20])).build();

    CaxtonException failure = failure(client().tasks().submit(huge));

    assertThat(failure.reason()).isEqualTo(ErrorReason.INVALID_ARGUMENT);
    assertThat(failure.definite()).isTrue();
  }

  @Test
  void shouldSplitItemsThatAreTooManyBytesForOneCall() {
    CaxtonClient client = connectManual(builder().callsInFlight(1));
    cluster.node(0).pause();
    List<CompletableFuture<Submitted>> calls = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      calls.add(
          client
              .tasks()
              .submit(
                  NewTask.newBuilder().setPayload(ByteString.copyFrom(new byte[300_000])).build()));
    }
    cluster.node(0).resume();

    calls.forEach(timer::advanceUntilDone);

    // the first alone, then three a call
    assertThat(cluster.state().executions()).isEqualTo(1 + 1 + 3);
  }

  @Test
  void shouldFailFastWhenItHoldsTooMuch() {
    CaxtonClient client = connectManual(builder().itemsWaitingMax(100).whenFull(WhenFull.FAIL));
    cluster.node(0).pause();
    List<CompletableFuture<Submitted>> calls = submit(client, 100);

    CaxtonException failure = failure(client.tasks().submit(task("more")));

    assertThat(failure.reason()).isEqualTo(ErrorReason.OVERLOADED);
    assertThat(failure.definite()).isTrue();
    cluster.node(0).resume();
    calls.forEach(timer::advanceUntilDone);
    assertThat(timer.advanceUntilDone(client.tasks().submit(task("more"))).getCreated()).isTrue();
  }

  @Test
  void shouldBlockTheCallerUntilThereIsRoom() throws InterruptedException {
    CaxtonClient client = connectManual(builder().itemsWaitingMax(100));
    cluster.node(0).pause();
    submit(client, 100);
    CountDownLatch offered = new CountDownLatch(1);
    Thread caller =
        Thread.ofVirtual()
            .start(
                () -> {
                  client.tasks().submit(task("more"));
                  offered.countDown();
                });
    await().until(() -> caller.getState() == Thread.State.WAITING);
    assertThat(offered.getCount()).isOne();

    cluster.node(0).resume();

    assertThat(offered.await(15, TimeUnit.SECONDS)).isTrue();
    caller.join();
  }

  @Test
  void shouldNeverBlockTheNetworkThread() {
    // given callers that submit again from within completions, over the bound
    CaxtonClient client = open(builder().itemsWaitingMax(10));
    List<CompletableFuture<Submitted>> chains = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      int chain = i;
      chains.add(
          client
              .tasks()
              .submit(task("a" + chain))
              .thenCompose(
                  a ->
                      client
                          .tasks()
                          .submit(task("b" + chain))
                          .thenCombine(client.tasks().submit(task("c" + chain)), (b, c) -> c)));
    }

    assertThat(CompletableFuture.allOf(chains.toArray(CompletableFuture[]::new)))
        .succeedsWithin(Duration.ofSeconds(15));
    assertThat(cluster.state().taskCount()).isEqualTo(30);
  }

  @Test
  void shouldAnswerAnItemInItsOwnTimeWhenItsCallGoesOn() {
    CaxtonClient client = connectManual(builder().callsInFlight(1));
    cluster.node(0).pause();
    var sent = client.tasks().submit(task("sent"));
    var waiting = client.tasks().submit(task("waiting"));

    timer.advance(MANUAL_CALL_TIMEOUT);

    assertThat(failure(sent)).isInstanceOf(OutcomeUnknown.class);
    CaxtonException failure = failure(waiting);
    cluster.node(0).resume();
    client.tasks().submit(task("after")).join();
    assertThat(failure.definite()).isTrue();
    assertThat(cluster.state().task("waiting")).isEmpty();
  }

  private static List<CompletableFuture<Submitted>> submit(CaxtonClient client, int count) {
    List<CompletableFuture<Submitted>> calls = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      calls.add(client.tasks().submit(task("t" + i)));
    }
    return calls;
  }

  private static NewTask malformed(String id) {
    return task(id).toBuilder().setQueue("malformed!").build();
  }
}
