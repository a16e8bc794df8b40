package io.caxton.state;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.limit.Limits;
import io.caxton.state.testing.TestReplica;
import io.caxton.state.testing.history.RunTraffic;
import io.caxton.v1.Call;
import io.caxton.v1.Command;
import io.caxton.v1.EffectState;
import io.caxton.v1.OpenSessionRequest;
import io.caxton.v1.RaiseFeatureLevel;
import io.caxton.v1.Record;
import io.caxton.v1.Reply;
import io.caxton.v1.RunResult;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;

/** Writes a golden log of durable runs that wait, wake and retry at each feature level. */
final class GoldenRunLogWriter {
  private static final List<String> REQUIRED =
      List.of(
          "retry", "suspension", "EFFECT", "SLEEP", "SIGNAL", "CHILD", "QUESTION", "ANY", "ALL");

  private final StateMachine machine = new StateMachine(Limits.BUILT_IN);
  private final Random random = new Random(1);
  private final Set<Command.RequestCase> succeeded = EnumSet.noneOf(Command.RequestCase.class);
  private final Map<String, Integer> seen = new TreeMap<>();
  private long tick;
  private long session;
  private long sequence;

  /** Returns the commands that succeeded in the log. */
  Set<Command.RequestCase> write(Path file) throws IOException {
    try (GoldenLog.Writer out = new GoldenLog.Writer(file)) {
      out.add(apply(List.of(OpenSessionRequest.newBuilder().setTimeoutMillis(3_600_000))));
      for (int level = FeatureLevel.TIMING; level <= FeatureLevel.NEWEST; level++) {
        out.add(apply(List.of(RaiseFeatureLevel.newBuilder().setLevel(level))));
        for (int left = level < FeatureLevel.HISTORY ? 150 : 900; left > 0; left--) {
          out.add(apply(new RunTraffic(random, machine.freeze()).next()));
        }
      }
    }
    System.out.println(file + ": " + seen + ", " + succeeded);
    if (!seen.keySet().containsAll(REQUIRED)) {
      throw new IllegalStateException("the log must contain each of " + REQUIRED);
    }
    return succeeded;
  }

  private GoldenLog.Entry apply(List<Message.Builder> requests) {
    tick += 1 + random.nextInt(400);
    Record.Builder record =
        Record.newBuilder().setVersion(1).setTick(tick).setWallMillis(1_000_000 + tick);
    requests.forEach(request -> record.addCommands(command(request)));
    GoldenLog.Entry entry = GoldenLog.apply(machine, record.build());
    for (int i = 0; i < requests.size(); i++) {
      Reply reply = entry.replies().get(i);
      if (!reply.hasRefusal()) {
        succeeded.add(record.getCommands(i).getRequestCase());
        observe(reply);
      }
    }
    return entry;
  }

  private void observe(Reply reply) {
    if (reply.hasOpenSession()) {
      session = reply.getOpenSession().getSessionId();
    }
    reply.getClaimTasks().getGrantsList().stream()
        .filter(grant -> grant.getAttempt() > 1)
        .forEach(grant -> seen.merge("retry", 1, Integer::sum));
    for (RunResult result : reply.getAdvanceRuns().getResultsList()) {
      if (!result.getWaitsFor().isEmpty()) {
        seen.merge("suspension", 1, Integer::sum);
      } else if (result.getEffect().getState() == EffectState.EFFECT_STATE_DONE) {
        seen.merge(result.getEffect().getKind().name().replace("ENTRY_KIND_", ""), 1, Integer::sum);
      }
    }
  }

  private Command command(Message.Builder request) {
    FieldDescriptor call = request.getDescriptorForType().findFieldByName("call");
    if (call != null) {
      sequence++;
      request.setField(
          call,
          Call.newBuilder()
              .setSessionId(session)
              .setSequence(sequence)
              .setFirstOpen(sequence)
              .build());
    }
    return GoldenLogWriter.marked(TestReplica.command(request));
  }
}
