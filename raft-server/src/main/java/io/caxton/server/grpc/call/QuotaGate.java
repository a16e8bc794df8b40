package io.caxton.server.grpc.call;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Message;
import io.caxton.server.error.RefusedException;
import io.caxton.state.Commands;
import io.caxton.state.fleet.AgentLoad;
import io.caxton.state.fleet.FleetRows;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.frame.CommandKind;
import io.caxton.state.frame.Demand;
import io.caxton.state.frame.RequestPolicy;
import io.caxton.state.quota.Allowance;
import io.caxton.state.result.Result;
import io.caxton.state.view.OutcomeKey;
import io.caxton.state.view.State;
import io.caxton.v1.Call;
import io.caxton.v1.Command;
import io.caxton.v1.Quota;
import io.caxton.v1.Refusal;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Limits each fleet's request rate, and stamps commands with the fleet's size so that all replicas
 * enforce its quota alike. Thread-safe.
 */
public final class QuotaGate {

  /**
   * @param bytesInFlight what proposed commands will add once they are applied
   */
  private record Load(RequestRate rate, AtomicLong bytesInFlight) {}

  private final Supplier<Map<String, Quota>> quotas;
  private final Supplier<State> newest;
  private final Supplier<CompletableFuture<State>> confirmed;
  private final LongSupplier nanoTime;
  private final Map<String, Load> loads = new ConcurrentHashMap<>();
  private final Map<Descriptor, RequestPolicy> reads = new ConcurrentHashMap<>();
  private final Set<OutcomeKey> callsInFlight = ConcurrentHashMap.newKeySet();

  /**
   * @param confirmed makes a linearizable read
   */
  public QuotaGate(
      Supplier<Map<String, Quota>> quotas,
      Supplier<State> newest,
      Supplier<CompletableFuture<State>> confirmed,
      LongSupplier nanoTime) {
    this.quotas = quotas;
    this.newest = newest;
    this.confirmed = confirmed;
    this.nanoTime = nanoTime;
  }

  /** Throws RATE_LIMITED if the fleet has no request left. */
  public void admitRead(Message request) {
    Map<String, Quota> all = quotas.get();
    if (all.isEmpty()) {
      return;
    }
    RequestPolicy policy =
        reads.computeIfAbsent(request.getDescriptorForType(), RequestPolicy::new);
    if (!policy.isRateExempt()) {
      RefusedException.throwIf(
          policy
              .fleetOf(request)
              .filter(all::containsKey)
              .flatMap(fleet -> load(fleet).rate().take(all.get(fleet).getRequestsPerSecond())));
    }
  }

  CompletableFuture<Result> admitWrite(
      Command command, Function<Command, CompletableFuture<Result>> propose) {
    Map<String, Quota> all = quotas.get();
    if (all.isEmpty()) {
      return propose.apply(command);
    }
    CommandKind<?, ?> kind = Commands.kind(command);
    Message request = kind.request(command);
    Optional<String> fleet = kind.fleetOf(request).filter(all::containsKey);
    if (fleet.isEmpty()) {
      return propose.apply(command);
    }
    Quota quota = all.get(fleet.get());
    Optional<Demand> demand = kind.demand(request, new NewestRows(fleet.get()));
    if (demand.isEmpty()) {
      return propose.apply(command);
    }
    Load load = load(fleet.get());
    Supplier<CompletableFuture<Result>> admit =
        () -> stampAndPropose(command, fleet.get(), quota, demand.get(), propose);
    Optional<Refusal> limited = load.rate().take(quota.getRequestsPerSecond());
    Call call = Commands.call(command);
    if (limited.isEmpty() || callsInFlight.contains(key(call))) {
      return admit.get();
    }
    // A definite rejection would be false if any leader had applied an earlier try.
    return confirmed
        .get()
        .thenCompose(
            state ->
                state.hasOutcome(call, command.getIdentity())
                        || kind.demand(request, state.fleet(fleet.get())).isEmpty()
                    ? admit.get()
                    : CompletableFuture.failedFuture(RefusedException.of(limited.get())));
  }

  private CompletableFuture<Result> stampAndPropose(
      Command command,
      String fleet,
      Quota quota,
      Demand demand,
      Function<Command, CompletableFuture<Result>> propose) {
    AtomicLong inFlight = load(fleet).bytesInFlight();
    // In this order, a command that is applied meanwhile is counted twice rather than missed.
    long usage =
        quota.getStoredBytes() == 0 ? 0 : inFlight.get() + newest.get().fleet(fleet).storedBytes();
    long free = Allowance.bytesMax(quota, demand) - usage;
    boolean mayFit = demand.bytes() <= free || command.getSubmitTasks().getTasksCount() > 1;
    long reserved = mayFit ? Math.max(0, Math.min(demand.bytes(), free)) : 0;
    OutcomeKey key = key(Commands.call(command));
    boolean first = key.sessionId() != 0 && callsInFlight.add(key);
    inFlight.addAndGet(reserved);
    return CompletableFuture.completedFuture(command.toBuilder().setStoredBytes(usage).build())
        .thenCompose(propose)
        .whenComplete(
            (result, failure) -> {
              inFlight.addAndGet(-reserved);
              if (first) {
                callsInFlight.remove(key);
              }
            });
  }

  /** Drops the counters of deleted quotas. Call it regularly. */
  public void look() {
    loads.keySet().retainAll(quotas.get().keySet());
  }

  private Load load(String fleet) {
    return loads.computeIfAbsent(
        fleet, name -> new Load(new RequestRate(name, nanoTime), new AtomicLong()));
  }

  private static OutcomeKey key(Call call) {
    return new OutcomeKey(call.getSessionId(), call.getSequence());
  }

  /** Takes the state lock only for a lookup, which completions and steps never need. */
  private final class NewestRows implements FleetRows {
    private final String fleet;

    NewestRows(String fleet) {
      this.fleet = fleet;
    }

    @Override
    public <V extends Message> V row(FleetTable<V> table, String id) {
      return newest.get().fleet(fleet).row(table, id);
    }

    @Override
    public boolean hasKey(FleetTable<?> table, byte[] prefix) {
      return newest.get().fleet(fleet).hasKey(table, prefix);
    }

    @Override
    public Map<String, AgentLoad> loads() {
      return newest.get().fleet(fleet).loads();
    }
  }
}
