package io.caxton.state.run;

import io.caxton.state.check.Characters;
import io.caxton.state.check.ChargeChecks;
import io.caxton.state.check.Checks;
import io.caxton.state.check.CommonChecks;
import io.caxton.state.check.NewQuestionChecks;
import io.caxton.state.check.Path;
import io.caxton.state.check.ResultLimits;
import io.caxton.state.group.GroupRoom;
import io.caxton.v1.AdvanceRunsRequest;
import io.caxton.v1.BeginEffect;
import io.caxton.v1.DiscardEffectRequest;
import io.caxton.v1.EffectState;
import io.caxton.v1.EndEffect;
import io.caxton.v1.Part;
import io.caxton.v1.RecordStep;
import io.caxton.v1.RunItem;

/** What handlers record. */
final class RunChecks {
  private static final int KEY_CHARACTERS_MAX = 128;
  private static final int BODY_BYTES_MAX = 256 << 10;
  private static final int FAILURE_BYTES_MAX = 1 << 10;
  private static final int SETTLED_BYTES_MAX = 256;
  private static final int SPANS_MAX = 10_000;
  private static final int SPEAKER_BYTES_MAX = 256;
  private static final int TRIES_MAX = 1_000_000;
  private static final int SUBJECT_BYTES_MAX = 512;

  private RunChecks() {}

  static void check(Checks checks, AdvanceRunsRequest request) {
    CommonChecks.agentCall(checks, request.getCall(), request.getFleet(), request.getAgentId());
    checks.items(Path.ROOT, "items", request.getItemsCount());
    for (int i = 0; i < request.getItemsCount() && !checks.failed(); i++) {
      subject(checks, Path.ROOT.in("items", i), request.getItems(i));
      action(checks, Path.ROOT.in("items", i), request.getItems(i));
      AwaitChecks.item(checks, Path.ROOT.in("items", i), request.getItems(i), request.getLate());
    }
  }

  static boolean onlyAwaits(RunItem item) {
    return item.hasAwaits() && item.getActionCase() == RunItem.ActionCase.ACTION_NOT_SET;
  }

  static void discard(Checks checks, DiscardEffectRequest request) {
    CommonChecks.call(checks, request.getCall());
    CommonChecks.fleet(checks, request.getFleet());
    effectOf(checks, request.getSubject(), request.getKey());
  }

  static void effectOf(Checks checks, String subject, String key) {
    if (subject.isEmpty()) {
      checks.fail(Path.ROOT, "subject", "empty", "it must be a task id or conversation#seq");
    }
    checks.textMax(Path.ROOT, "subject", subject, SUBJECT_BYTES_MAX);
    key(checks, Path.ROOT, "key", key);
  }

  static void key(Checks checks, Path path, String field, String key) {
    checks.name(path, field, key, Characters.ID, KEY_CHARACTERS_MAX);
  }

  private static void subject(Checks checks, Path path, RunItem item) {
    boolean ofTasksOnly = item.hasPart() || item.hasSpending() || item.hasResume();
    if (!item.hasMessage()) {
      CommonChecks.taskId(checks, path, item.getTaskId());
    } else if (ofTasksOnly || !item.getTaskId().isEmpty()) {
      checks.fail(
          path, "message", "given", "it cannot be combined with task_id, part, spending or resume");
    } else {
      CommonChecks.conversationId(
          checks, path.in("message"), item.getMessage().getConversationId());
    }
    if (!ofTasksOnly && !onlyAwaits(item)) {
      checks.name(path, "key", item.getKey(), Characters.ID, KEY_CHARACTERS_MAX);
    }
    if ((item.hasBegin() || item.getWait()) && item.getToken() == 0) {
      checks.fail(path, "token", "0", "it must be a random number other than 0");
    }
  }

  private static void action(Checks checks, Path path, RunItem item) {
    switch (item.getActionCase()) {
      case BEGIN -> begin(checks, path.in("begin"), item.getBegin());
      case END -> end(checks, path.in("end"), item.getEnd());
      case ASK -> NewQuestionChecks.question(checks, path.in("ask"), item.getAsk());
      case DELEGATE -> GroupRoom.checkGroup(checks, path.in("delegate"), item.getDelegate());
      case PART -> part(checks, path.in("part"), item.getPart());
      case SPENDING ->
          ChargeChecks.charges(
              checks, path.in("spending"), "spent", item.getSpending().getSpentList());
      case STEP -> step(checks, path.in("step"), item.getStep());
      default -> WaitChecks.action(checks, path, item);
    }
    WaitChecks.combination(checks, path, item);
    checks.contentMax(
        path.in("origin"), "encrypted_digest", item.getOrigin().getEncryptedDigest(), 0);
  }

  private static void step(Checks checks, Path path, RecordStep step) {
    checks.contentMax(path, "result", step.getResult(), ResultLimits.BYTES_MAX);
    checks.contentMax(path, "failure", step.getFailure(), FAILURE_BYTES_MAX);
    checks.range(path, "duration_millis", step.getDurationMillis(), 0, WaitChecks.YEAR_MILLIS);
    checks.range(path, "tries", step.getTries(), 0, TRIES_MAX);
  }

  private static void begin(Checks checks, Path path, BeginEffect begin) {
    checks.range(path, "number", begin.getNumber(), 1, Integer.MAX_VALUE);
    checks.textMax(path, "settled", begin.getSettled(), SETTLED_BYTES_MAX);
    ChargeChecks.charges(checks, path, "charges", begin.getChargesList());
  }

  private static void end(Checks checks, Path path, EndEffect end) {
    checks.range(
        path,
        "state",
        end.getStateValue(),
        EffectState.EFFECT_STATE_DONE_VALUE,
        EffectState.EFFECT_STATE_UNKNOWN_VALUE);
    checks.contentMax(path, "result", end.getResult(), ResultLimits.BYTES_MAX);
    checks.contentMax(path, "failure", end.getFailure(), FAILURE_BYTES_MAX);
    checks.textMax(path, "settled", end.getSettled(), SETTLED_BYTES_MAX);
    ChargeChecks.charges(checks, path, "spent", end.getSpentList());
  }

  private static void part(Checks checks, Path path, Part part) {
    checks.range(path, "seq", part.getSeq(), 1, Long.MAX_VALUE);
    checks.range(path, "offset_bytes", part.getOffsetBytes(), 0, Long.MAX_VALUE);
    checks.contentMax(path, "body", part.getBody(), BODY_BYTES_MAX);
    checks.contentMax(path, "encrypted_body", part.getEncryptedBody(), BODY_BYTES_MAX);
    checks.range(
        path,
        "decrypted_bytes",
        part.getDecryptedBytes(),
        0,
        part.getEncryptedBody().isEmpty() ? 0 : BODY_BYTES_MAX);
    if (!part.getEncryptedBody().isEmpty() && !part.getBody().isEmpty()) {
      checks.fail(path, "body", "set", "it must be empty with encrypted_body");
    }
    checks.range(path, "percent", part.getPercent(), 0, 100);
    checks.countMax(path, "spans", part.getSpansCount(), SPANS_MAX);
    long bytes = 0;
    for (int i = 0; i < part.getSpansCount() && !checks.failed(); i++) {
      checks.textMax(
          path.in("spans", i), "speaker", part.getSpans(i).getSpeaker(), SPEAKER_BYTES_MAX);
      bytes += Integer.toUnsignedLong(part.getSpans(i).getBytes());
    }
    if (part.getSpansCount() > 0
        && bytes != part.getBody().size() + (long) part.getDecryptedBytes()) {
      checks.fail(path, "spans", bytes + " bytes", "they must add up to the size of body");
    }
  }
}
