package io.caxton.client;

import io.caxton.client.call.Calls;
import io.caxton.client.run.Budgets;
import io.caxton.client.run.Groups;
import io.caxton.client.run.Questions;
import io.caxton.client.run.Runs;
import io.caxton.client.store.References;
import io.caxton.client.value.Conflicts;
import io.caxton.client.value.Values;
import io.caxton.v1.Apartness;
import io.caxton.v1.WatchRequest;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/**
 * A client of one Caxton cluster: finds the leader, repeats safely what can be repeated, and
 * gathers the calls of many callers into few. Safe for many threads; one for a whole program is
 * best, since it gathers only what goes through it.
 *
 * <p>Calls return futures at once. A future fails only with a {@link CaxtonException}, which says
 * whether the call had no effect or its outcome is unknown. Futures complete on the client's one
 * network thread unless {@link ClientBuilder#callbackExecutor} says otherwise: what depends on them
 * must not block there, least of all wait for another call. On a virtual thread, simply join.
 */
public final class CaxtonClient implements AutoCloseable {
  private final Calls calls;
  private final ConcurrentMap<String, Fleet> fleets = new ConcurrentHashMap<>();
  private final Fleet own;
  private final Cluster cluster;

  CaxtonClient(Calls calls) {
    this.calls = calls;
    own = fleet(calls.config().fleet());
    cluster = new Cluster(calls);
  }

  public static ClientBuilder builder() {
    return new ClientBuilder();
  }

  /** The same client working in another fleet. */
  public Fleet fleet(String name) {
    return fleets.computeIfAbsent(name, n -> new Fleet(calls, n));
  }

  /** The fleet that the calls below work in. */
  public Fleet fleet() {
    return own;
  }

  public Tasks tasks() {
    return own.tasks();
  }

  public Agents agents() {
    return own.agents();
  }

  public Routes routes() {
    return own.routes();
  }

  public Queues queues() {
    return own.queues();
  }

  public DeadTasks deadTasks() {
    return own.deadTasks();
  }

  public Journals journals() {
    return own.journals();
  }

  public Checkpoints checkpoints() {
    return own.checkpoints();
  }

  public Sagas sagas() {
    return own.sagas();
  }

  public Conversations conversations() {
    return own.conversations();
  }

  public Commits commits() {
    return own.commits();
  }

  public Recoveries recoveries() {
    return own.recoveries();
  }

  public Schedules schedules() {
    return own.schedules();
  }

  public Runs runs() {
    return own.runs();
  }

  public Questions questions() {
    return own.questions();
  }

  public Groups groups() {
    return own.groups();
  }

  public Quotas quotas() {
    return own.quotas();
  }

  public Budgets budgets() {
    return own.budgets();
  }

  public Documents documents() {
    return own.documents();
  }

  public Values values() {
    return own.values();
  }

  public Conflicts conflicts() {
    return own.conflicts();
  }

  /** For how long this client has looked for a leader in vain; zero while it has one. */
  public Duration leaderless() {
    return Duration.ofNanos(calls.leader().leaderlessNanos());
  }

  /** While it has no leader: what a node that is apart says of its part. */
  public Optional<Apartness> split() {
    return calls.leader().split();
  }

  public References references() {
    return own.references();
  }

  /** See {@link Fleet#watch}. */
  public Watch watch(WatchRequest request, WatchListener listener) {
    return own.watch(request, listener);
  }

  public Cluster cluster() {
    return cluster;
  }

  public AccessControl access() {
    return new AccessControl(calls);
  }

  /** Items that were offered and not yet answered. */
  public int itemsWaiting() {
    return calls.backlog().items();
  }

  /** True from {@link #close} on. Calls fail, and agents of this client have ended or soon will. */
  public boolean isClosed() {
    return calls.closed();
  }

  /**
   * Ends the session and all connections; calls without an answer fail. Agents of this client end,
   * without leaving the cluster or finishing their work: close them first.
   */
  @Override
  public void close() {
    calls.close();
  }
}
