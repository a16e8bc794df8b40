package io.caxton.state.quota;

import static io.caxton.state.frame.CommandKind.ordinary;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Message;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.frame.Audit;
import io.caxton.state.frame.CommandKind;
import io.caxton.state.frame.Demand;
import io.caxton.state.frame.Footprint;
import io.caxton.state.frame.Room;
import io.caxton.state.replica.Replica;
import io.caxton.v1.Command;
import io.caxton.v1.Quota;
import io.caxton.v1.Refusal;
import io.caxton.v1.Reply;
import io.caxton.v1.SetQuotaRequest;
import io.caxton.v1.SetQuotaResponse;
import io.caxton.v1.SubmitTasksRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kotlinx.collections.immutable.ExtensionsKt;
import kotlinx.collections.immutable.PersistentMap;

/** Stores the quotas, and rejects commands that would exceed them. */
public final class QuotaRoom implements Room {
  public static final List<CommandKind<QuotaRoom, ?>> COMMANDS =
      List.of(
          ordinary(Command::getSetQuota, SetQuotaRequest::getCall)
              .policy(
                  Footprint.BY_PRIORITY,
                  Demand::exempt,
                  Audit.of("fleet", "stored_bytes", "waiting_tasks", "requests_per_second"))
              .with(
                  QuotaChecks::check,
                  room ->
                      request ->
                          room.replica.inFleet(
                              request.getFleet(), fleet -> room.set(fleet, request))));

  private final Replica replica;
  private final Map<Descriptor, CommandKind<?, ?>> kinds = new HashMap<>();
  private PersistentMap<String, Quota> byFleet = ExtensionsKt.persistentHashMapOf();

  public QuotaRoom(Replica replica, List<CommandKind<?, ?>> commands) {
    this.replica = replica;
    commands.forEach(kind -> kinds.put(kind.requestType(), kind));
  }

  /** An immutable map of the fleets that have a quota. */
  public Map<String, Quota> byFleet() {
    return byFleet;
  }

  /** Checks a request that is applied as a whole. Batches and runs check each item themselves. */
  public Optional<Refusal> check(Message request) {
    if (byFleet.isEmpty() || request instanceof SubmitTasksRequest) {
      return Optional.empty();
    }
    CommandKind<?, ?> kind = kinds.get(request.getDescriptorForType());
    return kind.fleetOf(request)
        .filter(byFleet::containsKey)
        .map(replica.fleets()::get)
        .flatMap(
            fleet ->
                kind.demand(request, fleet)
                    .flatMap(demand -> new Allowance(replica, fleet).check(demand)));
  }

  private Reply set(Fleet fleet, SetQuotaRequest request) {
    Quota.Builder changed = Allowance.quotaOf(fleet).toBuilder();
    if (request.hasStoredBytes()) {
      changed.setStoredBytes(request.getStoredBytes());
    }
    if (request.hasWaitingTasks()) {
      changed.setWaitingTasks(request.getWaitingTasks());
    }
    if (request.hasRequestsPerSecond()) {
      changed.setRequestsPerSecond(request.getRequestsPerSecond());
    }
    Quota quota = changed.build();
    if (quota.equals(Quota.getDefaultInstance())) {
      fleet.rows(FleetTable.QUOTAS).remove(fleet.name());
    } else {
      fleet.rows(FleetTable.QUOTAS).put(fleet.name(), quota);
    }
    rebuild(fleet);
    return Reply.newBuilder()
        .setSetQuota(SetQuotaResponse.newBuilder().setApplied(replica.applied()).setQuota(quota))
        .build();
  }

  @Override
  public void rebuild(Fleet fleet) {
    byFleet = byFleet.remove(fleet.name());
    fleet
        .rows(FleetTable.QUOTAS)
        .rows()
        .forEach((name, quota) -> byFleet = byFleet.put(name, quota));
  }
}
