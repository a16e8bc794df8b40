package io.caxton.state;

import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.testing.history.RandomHistory;
import io.caxton.state.testing.history.RareMoves;
import io.caxton.state.view.State;
import io.caxton.v1.ClaimTasksRequest;
import io.caxton.v1.Command;
import io.caxton.v1.ConfirmDigest;
import io.caxton.v1.DeleteQueueRequest;
import io.caxton.v1.LateResults;
import io.caxton.v1.NewTask;
import io.caxton.v1.PutQueueRequest;
import io.caxton.v1.Queue;
import io.caxton.v1.RaiseFeatureLevel;
import io.caxton.v1.Record;
import io.caxton.v1.RegisterAgentRequest;
import io.caxton.v1.Reply;
import io.caxton.v1.SubmitTasksRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Writes the golden logs of the build that is on the class path: a random history, long enough for
 * every command to have succeeded, been refused, and been answered from its stored outcome. {@code
 * bin/keep-release} runs it.
 */
final class GoldenLogWriter {
  private static final int SEEDS_MAX = 20;
  private static final int RECORDS_MAX = 3_000;
  private static final int RECORDS_MIN = 1_000;
  private static final int RECORDS_PER_LEVEL = 40;
  private static final int RECORDS_BETWEEN_RARE_MOVES = 4;

  private final Set<Command.RequestCase> toSucceed = allCommands();
  private final Set<Command.RequestCase> toBeRefused = allCommands();
  private boolean repeated;

  private GoldenLogWriter(GoldenLog.Under under, Set<Command.RequestCase> covered) {
    toSucceed.removeAll(covered);
    // A random history rarely reaches these, and the logs of release 1a072859 have them.
    toSucceed.remove(Command.RequestCase.DELETE_QUEUE);
    toSucceed.remove(Command.RequestCase.RESOLVE_COMPENSATION);
    toBeRefused.remove(Command.RequestCase.KEEP_SESSION);
    if (under == GoldenLog.Under.BUILT_IN) {
      // Only when there are too many.
      toBeRefused.remove(Command.RequestCase.OPEN_SESSION);
    }
    // The leader's own, which have nothing to refuse.
    toBeRefused.remove(Command.RequestCase.SWEEP);
    toBeRefused.remove(Command.RequestCase.NO_OP);
    toBeRefused.remove(Command.RequestCase.FIRE_SCHEDULE);
    toBeRefused.remove(Command.RequestCase.CHANGE_FOUND_TASKS);
    toBeRefused.remove(Command.RequestCase.RAISE_FEATURE_LEVEL);
    toBeRefused.remove(Command.RequestCase.TAKE_DIGEST);
    toBeRefused.remove(Command.RequestCase.CONFIRM_DIGEST);
    toBeRefused.remove(Command.RequestCase.RECORD_INCIDENT);
    toBeRefused.remove(Command.RequestCase.DEGRADE);
    toBeRefused.remove(Command.RequestCase.RECORD_AUDIT);
    toBeRefused.remove(Command.RequestCase.SCRUB_CLUSTER);
    toBeRefused.remove(Command.RequestCase.NOTE_DRILL);
    toBeRefused.remove(Command.RequestCase.RESUME_CLUSTER);
    toBeRefused.remove(Command.RequestCase.MERGE_APART);
    // An unknown session is closed already.
    toBeRefused.remove(Command.RequestCase.CLOSE_SESSION);
  }

  /** The folder to write to. */
  public static void main(String[] args) throws IOException {
    Path folder = Files.createDirectories(Path.of(args[0]));
    Path runs = GoldenLog.Under.BUILT_IN.file(Files.createDirectories(folder.resolve("runs")));
    Set<Command.RequestCase> covered = new GoldenRunLogWriter().write(runs);
    for (GoldenLog.Under under : GoldenLog.Under.values()) {
      Path file = under.file(folder);
      long seed = 1;
      while (!new GoldenLogWriter(under, covered).write(under, seed, file)) {
        seed++;
        if (seed > SEEDS_MAX) {
          throw new IllegalStateException("no seed makes a history with every command");
        }
      }
      // The first log has every command succeed, so the small limits need only add their errors.
      covered = allCommands();
      System.out.println(file + ": seed " + seed + ", " + Files.size(file) + " bytes");
    }
  }

  /** False, with what was missing, if the history of this seed does not get round to everything. */
  private boolean write(GoldenLog.Under under, long seed, Path file) throws IOException {
    RandomHistory history = new RandomHistory(seed);
    RareMoves rareMoves = new RareMoves(history::call);
    StateMachine machine = new StateMachine(under.limits());
    try (GoldenLog.Writer out = new GoldenLog.Writer(file)) {
      for (int i = 0; i < RECORDS_MAX && (i < RECORDS_MIN || !isComplete()); i++) {
        State state = machine.freeze();
        Record.Builder record = history.next(state).toBuilder();
        // A random raise would skip levels.
        record.getCommandsBuilderList().stream()
            .filter(Command.Builder::hasRaiseFeatureLevel)
            .forEach(command -> command.getRaiseFeatureLevelBuilder().setLevel(FeatureLevel.FIRST));
        if (i % RECORDS_BETWEEN_RARE_MOVES == 0) {
          rareMoves
              .in(state, i / RECORDS_BETWEEN_RARE_MOVES)
              .ifPresent(command -> record.addCommands(marked(command)));
        }
        scripted(i, history).forEach(command -> record.addCommands(marked(command.build())));
        GoldenLog.Entry entry = GoldenLog.apply(machine, record.build());
        out.add(entry);
        look(entry, history);
      }
    }
    if (!isComplete()) {
      System.out.println(
          "seed " + seed + ": never done " + toSucceed + ", never refused " + toBeRefused);
    }
    return isComplete();
  }

  /** Passes through every feature level, and sets up what a random history rarely reaches. */
  private static List<Command.Builder> scripted(int index, RandomHistory history) {
    if (index == 1) {
      return List.of(
          Command.newBuilder()
              .setRegisterAgent(
                  RegisterAgentRequest.newBuilder()
                      .setCall(history.call())
                      .setAgentId("late")
                      .setLeaseMillis(30_000)),
          Command.newBuilder()
              .setSubmitTasks(
                  SubmitTasksRequest.newBuilder()
                      .setCall(history.call())
                      .addTasks(
                          NewTask.newBuilder()
                              .setId("0-late")
                              .setQueue("late")
                              .setLateResults(LateResults.LATE_RESULTS_PARK))));
    }
    if (index % 20 == 2 && index < 100) {
      return List.of(
          Command.newBuilder()
              .setClaimTasks(
                  ClaimTasksRequest.newBuilder()
                      .setCall(history.call())
                      .setAgentId("late")
                      .setEpoch(1)
                      .addQueues("late")
                      .setLeaseMillis(500)));
    }
    if (index % 100 == 3) {
      return List.of(
          Command.newBuilder()
              .setPutQueue(
                  PutQueueRequest.newBuilder()
                      .setCall(history.call())
                      .setQueue(Queue.newBuilder().setName("empty"))),
          Command.newBuilder()
              .setDeleteQueue(
                  DeleteQueueRequest.newBuilder().setCall(history.call()).setQueue("empty")));
    }
    int level = 1 + index / RECORDS_PER_LEVEL;
    if (index % RECORDS_PER_LEVEL == 0 && level > 1 && level <= FeatureLevel.NEWEST) {
      return List.of(
          Command.newBuilder().setRaiseFeatureLevel(RaiseFeatureLevel.newBuilder().setLevel(level)),
          Command.newBuilder().setConfirmDigest(ConfirmDigest.newBuilder().setPosition(1)));
    }
    return List.of();
  }

  static Command marked(Command command) {
    return Commands.call(command).getSessionId() == 0
        ? command
        : command.toBuilder().setFingerprint(Fingerprint.of(command)).build();
  }

  private static Set<Command.RequestCase> allCommands() {
    return EnumSet.complementOf(EnumSet.of(Command.RequestCase.REQUEST_NOT_SET));
  }

  private boolean isComplete() {
    return repeated && toSucceed.isEmpty() && toBeRefused.isEmpty();
  }

  private void look(GoldenLog.Entry entry, RandomHistory history) {
    for (int i = 0; i < entry.replies().size(); i++) {
      Command.RequestCase command = entry.record().getCommands(i).getRequestCase();
      Reply reply = entry.replies().get(i);
      (reply.hasRefusal() ? toBeRefused : toSucceed).remove(command);
      repeated |= reply.hasSubmitTasks() && reply.getSubmitTasks().getApplied().getReplayed();
      if (reply.hasOpenSession()) {
        history.opened(reply.getOpenSession().getSessionId());
      }
    }
  }
}
