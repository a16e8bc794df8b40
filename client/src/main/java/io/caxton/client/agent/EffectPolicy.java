package io.caxton.client.agent;

import com.google.protobuf.ByteString;
import io.caxton.v1.Charge;
import io.caxton.v1.NewQuestion;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** How an effect is tried, and how it goes on when its outcome is unknown. Immutable. */
public final class EffectPolicy {
  /** An unknown outcome is repeated with the same idempotency key. One try, no time-out. */
  public static final EffectPolicy REPEAT = new EffectPolicy();

  private static final int INVITED_TRIES = 5;
  private static final Duration INVITED_PAUSE = Duration.ofMillis(500);

  private Optional<EffectCall<Optional<ByteString>>> lookUp = Optional.empty();
  private Optional<NewQuestion> hold = Optional.empty();

  /** 0 unless it was set. */
  private int tries;

  private Optional<Predicate<? super Exception>> retryIf = Optional.empty();
  private Duration pause = Duration.ZERO;
  private Optional<Duration> timeout = Optional.empty();
  private List<Charge> charges = List.of();
  private boolean said;

  private EffectPolicy() {}

  /**
   * The other side is asked: it gives the result, or nothing if the call never came and is to be
   * made.
   */
  public static EffectPolicy askOtherSide(EffectCall<Optional<ByteString>> lookUp) {
    return REPEAT.with(copy -> copy.lookUp = Optional.of(lookUp));
  }

  /** A person is asked: "repeat", "failed", or "done" with the result as his note. */
  public static EffectPolicy holdFor(String person) {
    return holdFor(NewQuestion.newBuilder().setTo(person).build());
  }

  /** The same with this question's reminders and deadline; text and choices are added. */
  public static EffectPolicy holdFor(NewQuestion question) {
    return REPEAT.with(copy -> copy.hold = Optional.of(question));
  }

  /** It may fail so often, in all attempts together. The pause doubles, up to a minute. */
  public EffectPolicy tries(int count, Duration firstPause) {
    if (count < 1) {
      throw new IllegalArgumentException("tries is " + count + ", but must be at least 1");
    }
    return with(
        copy -> {
          copy.tries = count;
          copy.pause = firstPause;
        });
  }

  public int tries() {
    return retryIf.isPresent() ? triesWithRetryAfter() : Math.max(1, tries);
  }

  /** The tries of a call whose service responds with Retry-After; five unless tries were set. */
  public int triesWithRetryAfter() {
    return tries == 0 ? INVITED_TRIES : tries;
  }

  /**
   * Retries only the failures that pass this test, such as {@link CallFailures#isTransient}. Unless
   * tries are set, there are five, and the first pause is 0.5 s. Unknown outcomes are not tested.
   */
  public EffectPolicy retryIf(Predicate<? super Exception> test) {
    return with(copy -> copy.retryIf = Optional.of(test));
  }

  public Optional<Predicate<? super Exception>> retryIf() {
    return retryIf;
  }

  /**
   * Then the call is interrupted, and its outcome is unknown. As many as it has tries fail the
   * attempt.
   */
  public EffectPolicy timeout(Duration time) {
    if (!time.isPositive()) {
      throw new IllegalArgumentException("timeout is " + time + ", but must be above zero");
    }
    return with(copy -> copy.timeout = Optional.of(time));
  }

  public Optional<Duration> timeout() {
    return timeout;
  }

  /** Reserved before each try; the run waits while a budget has no room. */
  public EffectPolicy charging(Charge... amounts) {
    return with(copy -> copy.charges = List.of(amounts));
  }

  /** Adds an amount that is reserved from a budget before each try. */
  public EffectPolicy charging(String budget, String unit, long amount) {
    Charge charge = Charges.of(budget, unit, amount);
    return with(copy -> copy.charges = Stream.concat(charges.stream(), Stream.of(charge)).toList());
  }

  /** Makes the call's result its streamed text, even if a look-up or a person supplied it. */
  public EffectPolicy saying() {
    return with(copy -> copy.said = true);
  }

  public Optional<EffectCall<Optional<ByteString>>> lookUp() {
    return lookUp;
  }

  public Optional<NewQuestion> hold() {
    return hold;
  }

  public Duration pause() {
    return tries == 0 && retryIf.isPresent() ? INVITED_PAUSE : pause;
  }

  public List<Charge> charges() {
    return charges;
  }

  public boolean says() {
    return said;
  }

  private EffectPolicy with(Consumer<EffectPolicy> change) {
    EffectPolicy copy = new EffectPolicy();
    copy.lookUp = lookUp;
    copy.hold = hold;
    copy.tries = tries;
    copy.retryIf = retryIf;
    copy.pause = pause;
    copy.timeout = timeout;
    copy.charges = charges;
    copy.said = said;
    change.accept(copy);
    return copy;
  }
}
