package io.caxton.server.http.call;

import com.google.protobuf.Message;
import io.caxton.server.error.RefusedException;
import io.caxton.server.read.ResponseMemory;
import io.caxton.state.Commands;
import io.caxton.v1.AdvanceClockRequest;
import io.caxton.v1.Call;
import io.caxton.v1.CloseSessionRequest;
import io.caxton.v1.Detail;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.KeepSessionRequest;
import io.caxton.v1.OpenSessionRequest;
import io.caxton.v1.UpdateValuesRequest;
import io.grpc.Channel;
import java.util.EnumSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Brings a call to whoever answers it: this node, or the leader if only that one can. While there
 * is no leader it tries again, so that a caller does not see an election. Thread-safe.
 */
public final class Router {
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(8);
  private static final long PAUSE_MILLIS = 50;
  private static final long PAUSE_MILLIS_MAX = 500;

  /** Above what a call may wait for a task, with time to answer. */
  private static final long ANSWER_MILLIS_MAX = 70_000;

  /** They say nothing about an earlier try, whose outcome stays unknown. */
  private static final Set<ErrorReason> UNTRIED =
      EnumSet.of(
          ErrorReason.NOT_LEADER,
          ErrorReason.NO_QUORUM,
          ErrorReason.NOT_READY,
          ErrorReason.OVERLOADED,
          ErrorReason.RATE_LIMITED,
          ErrorReason.UNAUTHENTICATED,
          ErrorReason.PERMISSION_DENIED,
          ErrorReason.DISK_LOW,
          ErrorReason.MEMORY_LOW,
          ErrorReason.SESSION_EXPIRED);

  private final Function<String, Channel> nodes;
  private final Supplier<Optional<String>> leader;
  private final ForwardingStreams streams = new ForwardingStreams();

  /**
   * @param nodes by the address of their client ports
   * @param leader its address, if that is another node
   */
  public Router(Function<String, Channel> nodes, Supplier<Optional<String>> leader) {
    this.nodes = nodes;
    this.leader = leader;
  }

  /**
   * The answer of a call that has one.
   *
   * @throws RefusedException if it was refused
   */
  public Message ask(Endpoint endpoint, Message request, Caller caller)
      throws InterruptedException {
    long begunNanos = System.nanoTime();
    Message next = request;
    OptionalLong refusedNanos = OptionalLong.empty();
    Optional<RefusedException> unknown = Optional.empty();
    while (true) {
      try {
        return askOnce(endpoint, next, caller);
      } catch (RefusedException e) {
        if (e.refusal().getReason() == ErrorReason.OUTCOME_UNKNOWN) {
          unknown = Optional.of(e);
        }
        refusedNanos = OptionalLong.of(refusedNanos.orElseGet(System::nanoTime));
        if (!helpsToRepeat(endpoint, request, e)
            || System.nanoTime() - refusedNanos.getAsLong() > PATIENCE_NANOS) {
          throw UNTRIED.contains(e.refusal().getReason()) ? unknown.orElse(e) : e;
        }
        Thread.sleep(pauseMillis(e));
        long waitedMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begunNanos);
        next = WaitLeft.of(request, waitedMillis, unknown.isPresent() && !endpoint.onlyReads());
      }
    }
  }

  private Message askOnce(Endpoint endpoint, Message request, Caller caller)
      throws InterruptedException {
    Optional<String> known = leader.get();
    Optional<ForwardingStream> stream =
        known
            .filter(address -> isPlainWrite(endpoint, request))
            .flatMap(address -> streams.to(nodes.apply(address), endpoint, caller));
    if (stream.isPresent()) {
      try (Answers answers = stream.get().send(endpoint, request)) {
        return whileItLeads(known, answers);
      }
    }
    try (Answers here = here(endpoint, request, caller)) {
      // A write through the log has its own timeout, and a test's clock has the caller's patience.
      boolean untimed = endpoint.numbers().isPresent() || request instanceof AdvanceClockRequest;
      return only(here, untimed ? Answers.UNTIMED : ANSWER_MILLIS_MAX);
    } catch (RefusedException e) {
      Optional<String> there = whoKnows(e);
      if (there.isEmpty()) {
        throw e;
      }
      try (Answers answers = there(endpoint, request, caller, there.get())) {
        return mayBeRepeated(endpoint, request)
            ? whileItLeads(there, answers)
            : only(answers, ANSWER_MILLIS_MAX);
      }
    }
  }

  /** Whether only the leader can apply it, and it can be repeated but need not be cancelled. */
  private static boolean isPlainWrite(Endpoint endpoint, Message request) {
    return !(request instanceof UpdateValuesRequest)
        && isNumbered(endpoint, request)
        && !endpoint.isForOperators()
        && !endpoint.waitsForWork(request)
        && request.getSerializedSize() <= Commands.REQUEST_BYTES_MAX;
  }

  /** A leader that is frozen or cut off closes no connection. */
  private Message whileItLeads(Optional<String> asked, Answers answers)
      throws InterruptedException {
    long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ANSWER_MILLIS_MAX);
    do {
      Optional<Message> answer = answers.next(PAUSE_MILLIS_MAX);
      if (answer.isPresent()) {
        answers.next(ANSWER_MILLIS_MAX);
        return answer.get();
      }
    } while (!answers.ended() && leader.get().equals(asked) && System.nanoTime() - endNanos < 0);
    throw RefusedException.of(ErrorReason.OUTCOME_UNKNOWN, "the leader changed or did not respond");
  }

  private static Message only(Answers answers, long waitMillis) throws InterruptedException {
    Message answer =
        answers
            .next(waitMillis)
            .orElseThrow(
                () ->
                    RefusedException.of(
                        ErrorReason.OUTCOME_UNKNOWN, "the request timed out without a response"));
    // The service hears that it is over, and not that the caller went away.
    answers.next(waitMillis);
    return answer;
  }

  /**
   * The answers of a call that has many. They may begin with a refusal.
   *
   * @param first where the first one goes, if it came within {@code waitMillis}
   */
  public Answers stream(
      Endpoint endpoint, Message request, Caller caller, long waitMillis, Consumer<Message> first)
      throws InterruptedException {
    Answers here = here(endpoint, request, caller);
    try {
      here.next(waitMillis).ifPresent(first);
      return here;
    } catch (RefusedException e) {
      Answers there = there(endpoint, request, caller, whoKnows(e).orElseThrow(() -> e));
      there.next(waitMillis).ifPresent(first);
      return there;
    }
  }

  private static Answers here(Endpoint endpoint, Message request, Caller caller) {
    int bytes = request.getSerializedSize();
    if (bytes > Commands.REQUEST_BYTES_MAX) {
      throw RefusedException.invalid(
          "request",
          "is %d bytes, but the limit is %d: split it into smaller requests"
              .formatted(bytes, Commands.REQUEST_BYTES_MAX));
    }
    return whileConnected(
        endpoint, request, caller, () -> LocalAnswers.to(endpoint, request, caller));
  }

  private Answers there(Endpoint endpoint, Message request, Caller caller, String address) {
    return whileConnected(
        endpoint,
        request,
        caller,
        () -> RemoteAnswers.to(endpoint, request, caller, nodes.apply(address), ANSWER_MILLIS_MAX));
  }

  /** Work that is handed to a disconnected client would be stuck until its lease ends. */
  private static Answers whileConnected(
      Endpoint endpoint, Message request, Caller caller, Supplier<Answers> call) {
    if (!endpoint.waitsForWork(request)) {
      return call.get();
    }
    if (caller.disconnected().isDone()) {
      throw new CancellationException();
    }
    Answers answers = call.get();
    caller.disconnected().thenRun(answers::abandon);
    return answers;
  }

  /** The leader's address, if that can answer what this node refused. */
  private Optional<String> whoKnows(RefusedException refused) {
    return switch (refused.refusal().getReason()) {
      case NOT_LEADER -> detail(refused, "leader_address");
      // Only the node that made the first page of a list has the next one.
      case PAGE_EXPIRED -> leader.get();
      default -> Optional.empty();
    };
  }

  private static boolean helpsToRepeat(
      Endpoint endpoint, Message request, RefusedException refused) {
    return switch (refused.refusal().getReason()) {
      case NOT_LEADER, NO_QUORUM -> true;
      case OVERLOADED -> ResponseMemory.isFull(refused);
      // To an operator it says that something else has to be done first.
      case NOT_READY -> !endpoint.isForOperators();
      case OUTCOME_UNKNOWN -> mayBeRepeated(endpoint, request);
      default -> false;
    };
  }

  /** A session too many does no harm: it expires. */
  private static boolean mayBeRepeated(Endpoint endpoint, Message request) {
    return endpoint.onlyReads()
        || request instanceof OpenSessionRequest
        || request instanceof KeepSessionRequest
        || request instanceof CloseSessionRequest
        || isNumbered(endpoint, request);
  }

  private static boolean isNumbered(Endpoint endpoint, Message request) {
    if (request instanceof UpdateValuesRequest update) {
      return !update.getWriter().isEmpty();
    }
    return endpoint
        .numbers()
        .map(field -> !request.getField(field).equals(Call.getDefaultInstance()))
        .orElse(false);
  }

  private static long pauseMillis(RefusedException refused) {
    return detail(refused, "retry_millis")
        .map(Long::parseLong)
        .map(millis -> Math.clamp(millis, 1, PAUSE_MILLIS_MAX))
        .orElse(PAUSE_MILLIS);
  }

  private static Optional<String> detail(RefusedException refused, String key) {
    return refused.refusal().getDetailsList().stream()
        .filter(detail -> detail.getKey().equals(key))
        .map(Detail::getValue)
        .findFirst();
  }
}
