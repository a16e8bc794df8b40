package io.caxton.jepsen.sample;

import io.caxton.v1.ConflictsGrpc;
import io.caxton.v1.DeclareValueRequest;
import io.caxton.v1.DeleteValueRequest;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.FieldRule;
import io.caxton.v1.MergeRule;
import io.caxton.v1.ResolveConflictRequest;
import io.caxton.v1.ValuesGrpc;
import java.util.List;

/** Shared values, and a conflict that is not there. */
final class ValueSamples {
  private ValueSamples() {}

  static List<Sample<?>> of(Story story) {
    return List.of(
        new Sample<>(
                story,
                ValuesGrpc.getDeclareValueMethod(),
                () ->
                    DeclareValueRequest.newBuilder()
                        .setName("good")
                        .addFields(
                            FieldRule.newBuilder()
                                .setField("n")
                                .setRule(MergeRule.MERGE_RULE_COUNTER)))
            .malformed("name", "", Fields.BAD)
            .malformed("fields[0].field", "", "a/b")
            .malformed("fields[0].rule", request -> request.getFieldsBuilder(0).clearRule())
            .malformed("fields[1].field", request -> request.addFields(request.getFields(0)))
            .malformed("on_conflict", request -> request.setOnConflictValue(9)),
        new Sample<>(
                story,
                ValuesGrpc.getDeleteValueMethod(),
                () -> DeleteValueRequest.newBuilder().setName("good"))
            .malformed("name", "")
            .misfit(ErrorReason.NOT_FOUND, "name", "nobody"),
        new Sample<>(
                story,
                ConflictsGrpc.getResolveConflictMethod(),
                () -> ResolveConflictRequest.newBuilder().setId("good/owner").setSide(1))
            .malformed("id", "")
            .malformed("side", 0)
            .malformed("decision", ResolveConflictRequest.Builder::clearDecision));
  }
}
