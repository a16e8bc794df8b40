package io.caxton.state.value;

import static io.caxton.state.testing.TestValues.field;
import static io.caxton.state.testing.TestValues.update;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.caxton.state.Commands;
import io.caxton.state.testing.TestValues;
import io.caxton.v1.Command;
import io.caxton.v1.Conflict;
import io.caxton.v1.ConflictPolicy;
import io.caxton.v1.DeclareValueRequest;
import io.caxton.v1.DeleteValueRequest;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.FieldChange;
import io.caxton.v1.FieldRule;
import io.caxton.v1.Incident;
import io.caxton.v1.KeptCall;
import io.caxton.v1.MergeRule;
import io.caxton.v1.Refusal;
import io.caxton.v1.Reply;
import io.caxton.v1.ResolveConflictRequest;
import io.caxton.v1.SharedWrite;
import io.caxton.v1.UpdateValuesRequest;
import java.util.Collections;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What each rule makes of two sides, and what becomes of a field without one. */
class ValuesTest {
  private final TestValues values = new TestValues();

  /** The smaller part sets it a millisecond after the majority. */
  private void setOnBothSides(String name) {
    values.replica.wallMillis++;
    KeptCall apart = values.apart("n5", 1, update(field(name).setSet("apart")));
    values.replica.wallMillis--;
    values.together(update(field(name).setSet("majority")));
    values.merge(apart);
  }

  private static ResolveConflictRequest.Builder owner() {
    return ResolveConflictRequest.newBuilder().setId("v/owner");
  }

  @Test
  void shouldLetAnInsertWinOverARemoveThatHadNotSeenIt() {
    values.together(update(field("set").setInsert("both"), field("set").setInsert("seen")));
    KeptCall apart =
        values.apart(
            "n5", 1, update(field("set").setRemove("both"), field("set").setRemove("seen")));
    values.together(update(field("set").setInsert("both")));

    values.merge(apart);

    assertThat(values.texts("set")).containsExactly("both");
  }

  @Test
  void shouldTakeTheLaterOfTwoSidesAsNewestAndKeepBothAsAll() {
    KeptCall early =
        values.apart(
            "n4", 1, update(field("newest").setSet("early"), field("all").setSet("early")));
    values.replica.wallMillis += 5;
    setOnBothSides("newest");
    values.together(update(field("all").setSet("late")));

    values.merge(early);

    assertThat(values.texts("newest")).containsExactly("apart");
    assertThat(values.texts("all")).containsExactly("early", "late");
    assertThat(values.conflicts()).isEmpty();
  }

  @Test
  void shouldLetAWriteReplaceWhatItHadSeenWhateverTheClocksSay() {
    values.together(update(field("newest").setSet("seen"), field("owner").setSet("seen")));

    values.merge(
        values
            .apart("n5", 1, update(field("newest").setSet("next"), field("owner").setSet("next")))
            .toBuilder()
            .setWallMillis(1)
            .build());

    assertThat(values.texts("newest")).containsExactly("next");
    assertThat(values.texts("owner")).containsExactly("next");
    assertThat(values.conflicts()).isEmpty();
  }

  @Test
  void shouldMakeOneConflictOfAFieldWithoutARuleAndCountOneDecision() {
    setOnBothSides("owner");
    Conflict conflict = values.conflicts().getFirst();
    assertThat(conflict.getSidesList())
        .extracting(SharedWrite::getText)
        .containsExactly("majority", "apart");
    assertThat(values.texts("owner")).containsExactly("majority", "apart");

    assertThat(values.resolve(owner().setSide(3)).getRefusal().getMessage())
        .isEqualTo("side is 3; it must be 1 to 2");
    assertThat(values.resolve(owner().setSide(1).setRevision(1)).getRefusal().getReason())
        .isEqualTo(ErrorReason.REVISION_MISMATCH);
    values.resolve(owner().setSide(2).setBy("ann").setRevision(conflict.getRevision()));
    Refusal second = values.resolve(owner().setText("bob's")).getRefusal();

    assertThat(second.getMessage()).contains("was decided before, by ann");
    assertThat(values.texts("owner")).containsExactly("apart");
    assertThat(values.conflicts()).extracting(Conflict::getDecision).containsExactly("apart");
    values.replica.pass(7 * 86_400_000L);
    assertThat(values.conflicts()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "CONFLICT_POLICY_MAJORITY,majority",
    "CONFLICT_POLICY_APART,apart",
    "CONFLICT_POLICY_NEWEST,apart"
  })
  void shouldDecideByThePolicyAndSaySo(ConflictPolicy policy, String text) {
    values.declare(DeclareValueRequest.newBuilder().setOnConflict(policy));

    setOnBothSides("owner");

    assertThat(values.texts("owner")).containsExactly(text);
    assertThat(values.conflicts())
        .singleElement()
        .matches(one -> !one.getOpen() && one.getSidesCount() == 2);
  }

  @Test
  void shouldEndAConflictByALaterWrite() {
    setOnBothSides("owner");

    values.together(update(field("owner").setSet("third")));

    assertThat(values.conflicts())
        .extracting(Conflict::getDecidedBy)
        .containsExactly("a later write");
  }

  @Test
  void shouldCountACallOnceThatWasTriedInBothPartsAndLetTheNextReplaceIt() {
    UpdateValuesRequest.Builder first =
        update(field("counter").setAdd(1), field("owner").setSet("first"))
            .setWriter("w")
            .setNumber(1);
    KeptCall again = values.apart("n5", 1, first);
    KeptCall next = values.apart("n5", 2, update(field("owner").setSet("next")));
    values.together(first);

    values.merge(again, next);

    assertThat(values.together(first).getUpdateValues().getApplied().getReplayed()).isTrue();
    assertThat(values.texts("counter")).containsExactly("1");
    assertThat(values.texts("owner")).containsExactly("next");
    assertThat(values.conflicts()).isEmpty();
  }

  @Test
  void shouldRefuseAllOfACallWithOneChangeThatDoesNotFit() {
    Refusal refusal =
        values
            .together(update(field("counter").setAdd(1), field("map-of-set").setInsert("x")))
            .getRefusal();

    assertThat(refusal.getMessage())
        .isEqualTo(
            "updates[0].changes[1].field is \"map-of-set\", which in value \"v\" is declared as map"
                + " of set; it takes insert or remove, with a key");
    assertThat(values.entries()).isEmpty();
  }

  @Test
  void shouldRefuseAWriterThatASnapshotCouldNotSort() {
    Command command =
        Command.newBuilder()
            .setUpdateValues(
                update(field("counter").setAdd(1)).setWriter("\uD83D\uDE00").setNumber(1))
            .build();

    assertThat(Commands.check(command).orElseThrow().getField()).isEqualTo("writer");
  }

  @Test
  void shouldNeverChangeARule() {
    Reply reply =
        values.declare(
            DeclareValueRequest.newBuilder()
                .addFields(
                    FieldRule.newBuilder().setField("set").setRule(MergeRule.MERGE_RULE_LIST)));

    assertThat(reply.getRefusal().getReason()).isEqualTo(ErrorReason.ALREADY_EXISTS);
  }

  @Test
  void shouldKeepWhatWasAddedApartToAValueThatWasDeleted() {
    values.together(update(field("counter").setAdd(5)));
    KeptCall apart = values.apart("n5", 1, update(field("counter").setAdd(2)));
    values.replica.reply(
        Command.newBuilder()
            .setDeleteValue(
                DeleteValueRequest.newBuilder().setName("v").setCall(values.replica.call())));

    values.merge(apart);

    assertThat(values.texts("counter")).containsExactly("2");
    assertThat(values.conflicts()).extracting(Conflict::getId).containsExactly("v/counter:counter");
  }

  @Test
  void shouldRefuseAnEntryAboveTheLimitButMergeOne() {
    KeptCall apart = values.apart("n5", 1, update(field("list").setAppend("apart")));
    UpdateValuesRequest.Builder thousand =
        update(
            Collections.nCopies(1_000, field("list").setAppend("x"))
                .toArray(FieldChange.Builder[]::new));
    for (int i = 0; i < Drafts.ENTRIES_MAX / 1_000; i++) {
      assertThat(values.together(thousand).hasUpdateValues()).isTrue();
    }

    assertThat(values.together(update(field("set").setInsert("x"))).getRefusal().getReason())
        .isEqualTo(ErrorReason.LIMIT_REACHED);
    values.merge(apart);

    assertThat(values.entries()).hasSize(Drafts.ENTRIES_MAX + 1);
  }

  @Test
  void shouldReportAHealingOfManyBatchesAsOneRow() {
    KeptCall second =
        values.apart("n5", 2, update(field("counter").setAdd(1), field("set").setInsert("x")));
    setOnBothSides("owner");
    values.merge(second, second);

    assertThat(values.replica.machine.freeze().header().getIncidentLog().getIncidentsList())
        .extracting(Incident::getUpdates, Incident::getConflicts)
        .containsExactly(tuple(3L, 1L));
  }
}
