package io.caxton.client.call;

import com.google.protobuf.MessageLite;
import io.caxton.client.envelope.Envelopes;
import io.caxton.client.envelope.PayloadFields;
import io.caxton.client.failure.CallFailure;
import io.caxton.client.node.ApartChoice;
import io.caxton.client.node.ClientConfig;
import io.caxton.client.node.ClientTimer;
import io.caxton.client.node.Connections;
import io.caxton.client.node.HomeNode;
import io.caxton.client.node.LeaderFinder;
import io.caxton.client.node.NodeChoice;
import io.caxton.client.node.Nodes;
import io.caxton.client.quota.QuotaRetry;
import io.caxton.client.store.References;
import io.caxton.v1.Call;
import io.caxton.v1.ReadOptions;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.MethodDescriptor;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Makes the calls of one client, for all its parts. */
public final class Calls implements AutoCloseable {
  /** Something with calls under way, or with items that wait for others. */
  public interface Ticked {
    void tick(long nowNanos);
  }

  private final ClientConfig config;
  private final Function<CallFailure, ? extends RuntimeException> exceptions;
  private final Connections connections;
  private final Sessions sessions;
  private final Backlog backlog;
  private final KeptTraces traces;
  private final Set<Ticked> busy = ConcurrentHashMap.newKeySet();

  /**
   * @param exceptions makes what a caller gets of a failure
   */
  public Calls(
      ClientConfig config,
      ClientTimer timer,
      Function<CallFailure, ? extends RuntimeException> exceptions) {
    this.config = config;
    this.exceptions = exceptions;
    connections = new Connections(config, timer);
    sessions = new Sessions(this);
    backlog = new Backlog(config, connections.channels()::onNetworkThread);
    traces = new KeptTraces(this, connections);
    connections.start(this::tick);
  }

  private void tick(long nowNanos) {
    leader().tick(nowNanos);
    nodes().all().forEach(node -> node.multiplexed().tick(nowNanos));
    sessions.tick(nowNanos);
    for (Ticked one : busy) {
      one.tick(nowNanos);
    }
  }

  public ClientConfig config() {
    return config;
  }

  public References references() {
    return config.references();
  }

  public Envelopes envelopes() {
    return new Envelopes(references().codec());
  }

  public PayloadFields payloads() {
    return new PayloadFields(envelopes());
  }

  public ClientTimer timer() {
    return connections.timer();
  }

  public Nodes nodes() {
    return connections.nodes();
  }

  public LeaderFinder leader() {
    return connections.leader();
  }

  public HomeNode home() {
    return connections.home();
  }

  Sessions sessions() {
    return sessions;
  }

  KeptTraces traces() {
    return traces;
  }

  public Backlog backlog() {
    return backlog;
  }

  /** Who is called every now and then, until it takes itself out. */
  public Set<Ticked> busy() {
    return busy;
  }

  /** For listeners of streams, which may block. */
  public ExecutorService virtual() {
    return connections.virtual();
  }

  public boolean closed() {
    return connections.closed();
  }

  /** See {@link Connections#later}. */
  public void later(long nanos, Runnable run) {
    connections.later(nanos, run);
  }

  public RuntimeException exception(CallFailure failure) {
    return exceptions.apply(failure);
  }

  /** Completes futures where the user wants it. */
  public void complete(Runnable completions) {
    config
        .callbackExecutor()
        .ifPresentOrElse(executor -> executor.execute(completions), completions);
  }

  public long deadlineNanos(long waitNanos) {
    return timer().nanoTime() + config.callTimeout().toNanos() + waitNanos;
  }

  /** Of a call that serves its caller alone: it ends when he gives up, if he is a gRPC call too. */
  private long ownDeadlineNanos(long waitNanos) {
    long leftNanos = config.callTimeout().toNanos() + waitNanos;
    Deadline callers = Context.current().getDeadline();
    return timer().nanoTime()
        + (callers == null
            ? leftNanos
            : Math.min(leftNanos, callers.timeRemaining(TimeUnit.NANOSECONDS)));
  }

  /** A call that changes something, in this client's session. */
  public <Q, R> CompletableFuture<R> mutate(
      MethodDescriptor<Q, R> method, Function<Call, Q> request, long waitNanos) {
    return QuotaRetry.call(
        () -> {
          FutureAnswer<R> answer = new FutureAnswer<>(this);
          mutate(method, request, waitNanos, answer);
          return answer;
        });
  }

  public <Q, R> void mutate(
      MethodDescriptor<Q, R> method, Function<Call, Q> request, long waitNanos, Answer<R> answer) {
    new Mutation<>(this, method, request, answer, waitNanos, ownDeadlineNanos(waitNanos)).start();
  }

  /** A call that changes something and names itself, so that it counts once without a session. */
  public <Q extends MessageLite, R> CompletableFuture<R> write(
      MethodDescriptor<Q, R> method, Q request, boolean allowsApart) {
    FutureAnswer<R> answer = new FutureAnswer<>(this);
    if (request.getSerializedSize() > ClientConfig.SENT_BYTES_MAX) {
      answer.failed(Mutation.tooLarge(request.getSerializedSize()));
      return answer;
    }
    new Request<>(
            this, leaderOrApart(allowsApart), method, request, answer, true, 0, ownDeadlineNanos(0))
        .next();
    return answer;
  }

  public NodeChoice leaderOrApart(boolean allowsApart) {
    return new ApartChoice(leader(), allowsApart);
  }

  public <Q, R> CompletableFuture<R> read(
      MethodDescriptor<Q, R> method, Q request, ReadOptions options) {
    boolean linearizable = options.getConsistency() == ReadOptions.Consistency.LINEARIZABLE;
    return ask(linearizable ? leader() : home(), method, request, 0);
  }

  /** A call that needs no protection against a second execution. */
  public <Q, R> CompletableFuture<R> ask(
      NodeChoice choice, MethodDescriptor<Q, R> method, Q request, long waitNanos) {
    FutureAnswer<R> answer = new FutureAnswer<>(this);
    ask(choice, method, request, waitNanos, answer);
    return answer;
  }

  public <Q, R> void ask(
      NodeChoice choice,
      MethodDescriptor<Q, R> method,
      Q request,
      long waitNanos,
      Answer<R> answer) {
    new Request<>(
            this, choice, method, request, answer, false, waitNanos, ownDeadlineNanos(waitNanos))
        .next();
  }

  @Override
  public void close() {
    if (closed()) {
      return;
    }
    sessions.close();
    connections.disconnect();
    // What still waits finds that the client is closed.
    tick(timer().nanoTime());
    connections.close();
  }
}
