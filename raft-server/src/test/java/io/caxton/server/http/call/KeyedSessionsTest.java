package io.caxton.server.http.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.caxton.server.http.call.KeyedSessions.Retention;
import io.caxton.state.StateMachine;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.limit.IdempotencyKeys;
import io.caxton.state.limit.Limits;
import io.caxton.v1.CloseSessionRequest;
import io.caxton.v1.Command;
import io.caxton.v1.OpenSessionRequest;
import io.caxton.v1.RaiseFeatureLevel;
import io.caxton.v1.Record;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class KeyedSessionsTest {
  private final StateMachine machine = new StateMachine(Limits.BUILT_IN);
  private final KeyedSessions sessions = new KeyedSessions(machine::freeze);

  private long tick;
  private long wallMillis = 1_800_000_000_000L;

  private long open(String name) {
    apply(
        Command.newBuilder()
            .setOpenSession(OpenSessionRequest.newBuilder().setClientName(name))
            .build());
    return machine.freeze().header().getLastSessionId();
  }

  private void close(long id) {
    apply(
        Command.newBuilder()
            .setCloseSession(CloseSessionRequest.newBuilder().setSessionId(id))
            .build());
  }

  private void apply(Command command) {
    machine.apply(
        Record.newBuilder()
            .setVersion(1)
            .setTick(tick)
            .setWallMillis(wallMillis)
            .addCommands(command)
            .build(),
        (index, result) -> {});
  }

  @Test
  void shouldFindTheFirstOfSeveralAtEveryNode() {
    // given two nodes opened one for the same key at the same time
    open("somebody");
    long first = open(KeyedSessions.name("k"));
    open(KeyedSessions.name("k"));

    // then
    assertThat(sessions.find("k", "")).hasValue(first);
    assertThat(new KeyedSessions(machine::freeze).find("k", "")).hasValue(first);
    assertThat(sessions.find("somebody", "")).isEmpty();
  }

  @Test
  void shouldFollowWhatIsOpenedAndClosed() {
    // given
    assertThat(sessions.find("k", "")).isEmpty();
    long opened = open(KeyedSessions.name("k"));
    assertThat(sessions.find("k", "")).hasValue(opened);

    // when
    close(opened);

    // then
    assertThat(sessions.find("k", "")).isEmpty();
    long again = open(KeyedSessions.name("k"));
    assertThat(sessions.find("k", "")).hasValue(again);
  }

  @Test
  @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void shouldNotCountThroughTheIdsThatWereLeftOut() {
    // given ids that leap with the feature level, and then with a quiet month
    long first = open(KeyedSessions.name("first"));
    assertThat(sessions.find("first", "")).hasValue(first);
    apply(
        Command.newBuilder()
            .setRaiseFeatureLevel(RaiseFeatureLevel.newBuilder().setLevel(FeatureLevel.NEWEST))
            .build());

    for (String key : List.of("second", "third")) {
      // when
      wallMillis += TimeUnit.DAYS.toMillis(30);
      long opened = open(KeyedSessions.name(key));
      open(KeyedSessions.name(key));

      // then
      assertThat(opened).isGreaterThan(wallMillis);
      assertThat(sessions.find(key, "")).hasValue(opened);
    }
    assertThat(sessions.find("first", "")).hasValue(first);
  }

  @Test
  void shouldKeepAKeyForItsLifetimeUnderAnyLoad() {
    long first = open(KeyedSessions.name("a"));
    tick += 299_000;
    open(KeyedSessions.name("b"));
    sessions.find("b", "");
    assertThat(sessions.above(new Retention(1, 300_000))).isEmpty();
    assertThatThrownBy(() -> sessions.requireSpace(new Retention(1, 300_000)))
        .hasMessageContaining("limit of 1");
    assertThat(sessions.find("a", "")).hasValue(first);
  }

  @Test
  void shouldFindAnExpiredKeyThatAnotherNodeHasUsedAgain() {
    open(KeyedSessions.name("older"));
    long first = open(KeyedSessions.name("k"));
    sessions.find("k", "");
    close(first);
    long second = open(KeyedSessions.name("k"));
    assertThat(sessions.find("k", "")).hasValue(second);
  }

  @Test
  void shouldLeaveAllOrdinarySessionsToClients() {
    apply(
        Command.newBuilder()
            .setRaiseFeatureLevel(RaiseFeatureLevel.newBuilder().setLevel(FeatureLevel.NEWEST))
            .build());
    for (int i = 0; i < IdempotencyKeys.SESSIONS_MAX; i++) {
      open(KeyedSessions.name("k" + i));
    }
    for (int i = 0; i <= Limits.BUILT_IN.sessionsMax(); i++) {
      open("client");
    }
    assertThat(machine.freeze().sessions().size())
        .isEqualTo(IdempotencyKeys.SESSIONS_MAX + Limits.BUILT_IN.sessionsMax());
  }

  @Test
  void shouldNameTheOldestAboveTheBound() {
    long oldest = open(KeyedSessions.name("a"));
    open(KeyedSessions.name("b"));
    sessions.find("a", "");
    tick += 300_000;
    open("somebody");
    assertThat(sessions.above(new Retention(2, 300_000))).isEmpty();
    assertThat(sessions.above(new Retention(1, 300_000))).hasValue(oldest);
    assertThat(sessions.above(new Retention(1, 300_000))).isEmpty();
  }
}
