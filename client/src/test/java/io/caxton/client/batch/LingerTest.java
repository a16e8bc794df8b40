package io.caxton.client.batch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class LingerTest {
  private final AtomicLong nanos = new AtomicLong(-5);
  private final Linger company = new Linger(nanos::get);

  @Test
  void shouldWaitBrieflyForTheRestOfABurstAfterASlowCall() {
    company.left(40);
    nanos.addAndGet(Linger.WAIT_NANOS);
    assertThat(company.waitNanos(1)).isEqualTo(Linger.BURST_NANOS_MAX);
    assertThat(company.waitNanos(40)).isZero();
    nanos.addAndGet(Linger.BURST_NANOS_MAX);
    assertThat(company.waitNanos(39)).isZero();
  }

  @Test
  void shouldWaitLongerForABurstWhereCallsAreSlow() {
    company.left(40);
    nanos.addAndGet(12_000_000);
    assertThat(company.waitNanos(1)).isEqualTo(3_000_000);
    company.left(40);
    nanos.addAndGet(Linger.IDLE_NANOS);
    assertThat(company.waitNanos(1)).isEqualTo(Linger.SLOW_FACTOR * Linger.BURST_NANOS_MAX);
  }

  @Test
  void shouldStopExpectingBurstsFromALoneCaller() {
    company.left(1_000);
    company.left(1);
    company.left(1);
    assertThat(company.waitNanos(1)).isZero();
  }

  @Test
  void shouldNotLetTheFirstWait() {
    assertThat(company.waitNanos(1)).isZero();
  }

  @Test
  void shouldNeverLetWaitWhoSendsOneAtATime() {
    company.left(1);
    assertThat(company.waitNanos(1)).isZero();
  }

  @Test
  void shouldWaitForAsManyAsTheLastCallHad() {
    company.left(3);
    assertThat(company.waitNanos(2)).isEqualTo(Linger.WAIT_NANOS);
    assertThat(company.waitNanos(3)).isZero();
  }

  @Test
  void shouldNotWaitLongerThanSoLongAfterTheLastCall() {
    company.left(3);
    nanos.addAndGet(Linger.WAIT_NANOS - 1);
    assertThat(company.waitNanos(1)).isEqualTo(1);
    nanos.addAndGet(1);
    assertThat(company.waitNanos(1)).isZero();
  }
}
