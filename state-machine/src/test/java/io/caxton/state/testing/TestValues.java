package io.caxton.state.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.state.apart.Sums;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.value.ValueView;
import io.caxton.v1.Command;
import io.caxton.v1.Conflict;
import io.caxton.v1.DeclareValueRequest;
import io.caxton.v1.FieldChange;
import io.caxton.v1.IncidentKind;
import io.caxton.v1.KeptCall;
import io.caxton.v1.MergeApart;
import io.caxton.v1.MergeRule;
import io.caxton.v1.Reply;
import io.caxton.v1.ResolveConflictRequest;
import io.caxton.v1.SharedEntry;
import io.caxton.v1.SharedUpdate;
import io.caxton.v1.UpdateValuesRequest;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** A replica with the value "v", which has a field of each rule under the rule's name. */
public final class TestValues {
  public final TestReplica replica;

  public TestValues() {
    this(new TestReplica());
  }

  public TestValues(TestReplica replica) {
    this.replica = replica;
    replica.raiseLevel();
    DeclareValueRequest.Builder request = DeclareValueRequest.newBuilder();
    for (String rule : List.of("counter", "set", "newest", "all", "list")) {
      MergeRule merge = MergeRule.valueOf("MERGE_RULE_" + rule.toUpperCase(Locale.ROOT));
      request.addFieldsBuilder().setField(rule).setRule(merge);
      request.addFieldsBuilder().setField("map-of-" + rule).setRule(merge).setMap(true);
    }
    assertThat(declare(request).hasDeclareValue()).isTrue();
  }

  public Reply declare(DeclareValueRequest.Builder request) {
    return replica.reply(
        Command.newBuilder().setDeclareValue(request.setName("v").setCall(replica.call())));
  }

  public static FieldChange.Builder field(String name) {
    return FieldChange.newBuilder().setField(name);
  }

  public static UpdateValuesRequest.Builder update(FieldChange.Builder... changes) {
    UpdateValuesRequest.Builder request = UpdateValuesRequest.newBuilder();
    SharedUpdate.Builder update = request.addUpdatesBuilder().setName("v");
    Arrays.stream(changes).forEach(update::addChanges);
    return request;
  }

  public Reply together(UpdateValuesRequest.Builder update) {
    return replica.reply(Command.newBuilder().setUpdateValues(update));
  }

  /** As a node keeps it that is apart from now on, and has seen its own calls only. */
  public KeptCall apart(String origin, long number, UpdateValuesRequest.Builder update) {
    KeptCall.Builder call =
        KeptCall.newBuilder().setUpdate(update).setWallMillis(replica.wallMillis);
    call.getDotBuilder().setOrigin(origin).setNumber(number);
    call.getSeenBuilder()
        .setPosition(replica.machine.position())
        .addDotsBuilder()
        .setOrigin(origin)
        .setNumber(number - 1);
    return call.build();
  }

  public void merge(List<KeptCall> calls) {
    merge(MergeApart.newBuilder().addAllCalls(calls));
  }

  /** With their adds summed up. */
  public void mergeSummed(List<KeptCall> calls) {
    Sums sums = new Sums();
    calls.forEach(sums::add);
    merge(sums.batch());
  }

  private void merge(MergeApart.Builder batch) {
    batch
        .getReportBuilder()
        .setKind(IncidentKind.INCIDENT_KIND_MERGED)
        .setSubject("n1")
        .setOpen(true);
    assertThat(replica.reply(Command.newBuilder().setMergeApart(batch)).hasMergeApart()).isTrue();
  }

  public void merge(KeptCall... calls) {
    merge(List.of(calls));
  }

  public List<SharedEntry> entries() {
    return new ValueView(replica.machine.freeze()).get("", "v").orElseThrow().entries();
  }

  /** Counts as texts, too. */
  public List<String> texts(String field) {
    return entries().stream()
        .filter(entry -> entry.getField().equals(field))
        .flatMap(
            entry ->
                entry.getCount() != 0
                    ? Stream.of(Long.toString(entry.getCount()))
                    : entry.getTextsList().stream())
        .toList();
  }

  /** The oldest first. */
  public List<Conflict> conflicts() {
    return replica.machine.freeze().fleet("").rows(FleetTable.CONFLICTS).values().stream()
        .sorted(Comparator.comparingLong(Conflict::getOrder))
        .toList();
  }

  public Reply resolve(ResolveConflictRequest.Builder request) {
    return replica.reply(Command.newBuilder().setResolveConflict(request.setCall(replica.call())));
  }
}
