package io.caxton.state.testing.history;

import io.caxton.state.Fingerprint;
import io.caxton.state.limit.ConversationLimits;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.limit.Limits;
import io.caxton.state.testing.TestReplica;
import io.caxton.state.view.State;
import io.caxton.v1.Agent;
import io.caxton.v1.Call;
import io.caxton.v1.CloseSessionRequest;
import io.caxton.v1.Command;
import io.caxton.v1.DeregisterAgentRequest;
import io.caxton.v1.HeldGrant;
import io.caxton.v1.KeepSessionRequest;
import io.caxton.v1.Label;
import io.caxton.v1.NoOp;
import io.caxton.v1.OpenSessionRequest;
import io.caxton.v1.PutQueueRequest;
import io.caxton.v1.Queue;
import io.caxton.v1.RaiseFeatureLevel;
import io.caxton.v1.Record;
import io.caxton.v1.RedeliverGrants;
import io.caxton.v1.RetryPolicy;
import io.caxton.v1.Sweep;
import io.caxton.v1.Task;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Makes records of every kind of command from a seed: mostly sensible ones (it looks at the state),
 * some stale, repeated or absurd ones.
 */
public final class RandomHistory {
  /** So small that each of them is reached. */
  public static final Limits LIMITS =
      new Limits(
          3, 4, 3, 5, 6, 40, 128, 1L << 20, 3, new ConversationLimits(40, 4, 6, 5, 3, 8), 2, 8);

  private static final int SESSIONS = 4;

  private final Random random;
  private final RandomAgents agents;
  private final RandomRoutes routes;
  private final RandomTasks tasks;
  private final RandomConversations talk;
  private final RandomMemory memory;
  private final RandomSchedules schedules;
  private final RandomQueues queues;
  private final RandomSagas sagas;
  private final RandomUpkeep upkeep;
  private final List<Long> sessions = new ArrayList<>();
  private final List<Command> sent = new ArrayList<>();
  private long sequence;
  private long tick = 1;
  private long wallMillis = 1_000_000;
  private State state;

  private boolean runs = true;

  public RandomHistory(long seed) {
    random = new Random(seed);
    agents = new RandomAgents(random, this);
    routes = new RandomRoutes(random, this);
    tasks = new RandomTasks(random, this);
    talk = new RandomConversations(random, this);
    memory = new RandomMemory(random, this);
    schedules = new RandomSchedules(random, this);
    queues = new RandomQueues(random, this);
    sagas = new RandomSagas(random, this);
    upkeep = new RandomUpkeep(random, this);
  }

  /** For a model that knows no outcomes in inboxes, messages that sleep, or steps taken apart. */
  public RandomHistory withoutRuns() {
    runs = false;
    return this;
  }

  /** The next record, made in view of the state. */
  public Record next(State now) {
    state = now;
    // Once in a while so long that closed conversations are forgotten.
    tick += random.nextInt(700) == 0 ? 4_000_000 : 0;
    tick += random.nextInt(6) == 0 ? random.nextInt(2_000) : random.nextInt(20);
    wallMillis +=
        state.header().getFeatureLevel() >= FeatureLevel.INCIDENTS && random.nextInt(400) == 0
            ? 200_000_000
            : 0;
    wallMillis += random.nextInt(100) == 0 ? -50 : random.nextInt(200);
    Record.Builder record =
        Record.newBuilder().setVersion(1).setTick(tick).setWallMillis(wallMillis);
    int commands = 1 + random.nextInt(6);
    for (int i = 0; i < commands; i++) {
      Command command = command();
      record.addCommands(
          hasIdentities()
              ? command.toBuilder().setIdentity(RandomIdentities.caller(random)).build()
              : command);
    }
    return record.build();
  }

  /** A session that a record opened: later calls use it. */
  public void opened(long session) {
    sessions.add(session);
    if (sessions.size() > SESSIONS) {
      sessions.removeFirst();
    }
  }

  private Command command() {
    if (sessions.isEmpty() || random.nextInt(60) == 0) {
      return Command.newBuilder()
          .setOpenSession(
              OpenSessionRequest.newBuilder().setTimeoutMillis(10_000 + random.nextInt(40_000)))
          .build();
    }
    if (random.nextInt(500) == 0) {
      return Command.newBuilder()
          .setRaiseFeatureLevel(
              RaiseFeatureLevel.newBuilder().setLevel(1 + random.nextInt(FeatureLevel.NEWEST)))
          .build();
    }
    if (!sent.isEmpty() && random.nextInt(12) == 0) {
      return again(sent.get(random.nextInt(sent.size())));
    }
    Command.Builder command = Command.newBuilder();
    fill(command);
    if (runs && state.header().getFeatureLevel() >= FeatureLevel.TENANTS) {
      RandomQuotas.vary(command, random, this);
    }
    RandomRepairs repairs = new RandomRepairs(random, state);
    if (runs && repairs.areSupported() && random.nextBoolean()) {
      if (random.nextInt(20) == 0) {
        return TestReplica.command(repairs.next());
      }
      repairs.vary(
          command.getFieldBuilder(
              Command.getDescriptor().findFieldByNumber(command.getRequestCase().getNumber())),
          queueName());
    }
    Command made = command.build();
    if (io.caxton.state.Commands.call(made).getSessionId() != 0) {
      made = made.toBuilder().setFingerprint(Fingerprint.of(made)).build();
      sent.add(made);
      if (sent.size() > 50) {
        sent.removeFirst();
      }
    }
    return made;
  }

  /** A repeat, sometimes with other content under the same sequence. */
  private Command again(Command command) {
    return random.nextInt(5) == 0
        ? command.toBuilder().setFingerprint(command.getFingerprint() + 1).build()
        : command;
  }

  boolean hasIdentities() {
    return runs && state.header().getFeatureLevel() >= FeatureLevel.TENANTS;
  }

  private void fill(Command.Builder command) {
    if (hasIdentities() && random.nextInt(30) == 0) {
      RandomIdentities.fill(command, random, this);
      return;
    }
    if (runs
        && state.header().getFeatureLevel() >= FeatureLevel.TABLES
        && random.nextInt(16) == 0) {
      RandomDocuments.fill(command, random, this);
      return;
    }
    if (runs
        && state.header().getFeatureLevel() >= FeatureLevel.INCIDENTS
        && random.nextInt(6) == 0) {
      new RandomRuns(random, this).fill(command);
      return;
    }
    if (runs && state.header().getFeatureLevel() >= FeatureLevel.APART && random.nextInt(8) == 0) {
      new RandomValues(random, this).fill(command);
      return;
    }
    if (random.nextInt(3) == 0) {
      talk.fill(command);
      return;
    }
    if (random.nextInt(3) == 0) {
      memory.fill(command);
      return;
    }
    if (random.nextInt(6) == 0) {
      schedules.fill(command);
      return;
    }
    if (random.nextInt(8) == 0) {
      queues.fill(command);
      return;
    }
    if (random.nextInt(6) == 0) {
      sagas.fill(command);
      return;
    }
    if (random.nextInt(12) == 0) {
      upkeep.fill(command);
      return;
    }
    switch (random.nextInt(28)) {
      case 0, 24 -> agents.register(command);
      case 1, 25, 26 -> agents.renew(command);
      case 2 -> agents.drain(command);
      case 3 -> deregisterOrClose(command);
      case 4 -> routes.putRoute(command);
      case 5 -> routes.delete(command);
      case 6, 7, 8, 9 -> tasks.submit(command);
      case 10, 11, 12, 13 -> tasks.claim(command);
      case 14 -> tasks.extend(command);
      case 15, 16 -> tasks.complete(command);
      case 17 -> tasks.fail(command);
      case 18 -> tasks.release(command);
      case 19 -> tasks.cancel(command);
      case 20 -> putQueue(command);
      case 21, 22 -> command.setSweep(Sweep.newBuilder().setItemsMax(1 + random.nextInt(8)));
      default -> redeliverOrNothing(command);
    }
  }

  State state() {
    return state;
  }

  RandomQueues queues() {
    return queues;
  }

  RandomSagas sagas() {
    return sagas;
  }

  long wallMillis() {
    return wallMillis;
  }

  private void deregisterOrClose(Command.Builder command) {
    switch (random.nextInt(12)) {
      case 0 ->
          command.setCloseSession(
              CloseSessionRequest.newBuilder()
                  .setSessionId(sessions.get(random.nextInt(sessions.size()))));
      case 1, 2, 3, 4, 5, 6 ->
          command.setKeepSession(
              KeepSessionRequest.newBuilder()
                  .setSessionId(sessions.get(random.nextInt(sessions.size()))));
      default -> {
        Agent agent = agent();
        command.setDeregisterAgent(
            DeregisterAgentRequest.newBuilder()
                .setCall(call())
                .setFleet(fleet())
                .setAgentId(agent.getId())
                .setEpoch(agent.getEpoch()));
      }
    }
  }

  static Label label(Random random) {
    return Label.newBuilder().setKey("z").setValue("" + random.nextInt(2)).build();
  }

  private void putQueue(Command.Builder command) {
    Queue.Builder queue = Queue.newBuilder().setName(queueName());
    if (random.nextBoolean()) {
      queue.setRetentionTasks(1 + random.nextInt(20));
    }
    if (random.nextBoolean()) {
      queue.setRetentionMillis(1 + random.nextInt(20_000));
    }
    if (random.nextInt(4) == 0) {
      queue.setTasksMax(3 + random.nextInt(10));
    }
    if (random.nextBoolean()) {
      queue.setRetry(RetryPolicy.newBuilder().setAttemptsMax(1 + random.nextInt(4)));
      queue.setLeaseMillis(500 + random.nextInt(5_000));
    }
    queues.limit(queue);
    command.setPutQueue(
        PutQueueRequest.newBuilder().setCall(call()).setFleet(fleet()).setQueue(queue));
  }

  private void redeliverOrNothing(Command.Builder command) {
    if (random.nextBoolean()) {
      command.setNoOp(NoOp.getDefaultInstance());
      return;
    }
    Agent agent = agent();
    RedeliverGrants.Builder request =
        RedeliverGrants.newBuilder()
            .setFleet(fleet())
            .setAgentId(agent.getId())
            .setEpoch(agent.getEpoch());
    for (Task task : someOf(agent)) {
      request.addHeldGrants(held(task));
    }
    command.setRedeliverGrants(request);
  }

  public Call call() {
    long session = sessions.get(random.nextInt(sessions.size()));
    long next = random.nextInt(40) == 0 ? 1 + random.nextInt(100) : ++sequence;
    long open = random.nextInt(40) == 0 ? next : Math.max(1, next - 200);
    return TestReplica.call(session, next, open);
  }

  String fleet() {
    return random.nextInt(12) == 0 ? "fleet" + random.nextInt(4) : "";
  }

  String queueName() {
    return "q" + (random.nextInt(12) == 0 ? random.nextInt(8) : random.nextInt(3));
  }

  String agentId() {
    return "a" + random.nextInt(random.nextInt(8) == 0 ? 6 : 3);
  }

  String taskId() {
    return "t" + random.nextInt(60);
  }

  /** One that is there if possible, at times with the epoch before. */
  Agent agent() {
    String id = agentId();
    return Agent.newBuilder().setId(id).setEpoch(epoch(id)).build();
  }

  long epoch(String agentId) {
    long epoch = state.agent("", agentId).map(Agent::getEpoch).orElse(1L);
    return random.nextInt(15) == 0 ? epoch - 1 : epoch;
  }

  List<Task> runningAt(Agent agent) {
    List<Task> tasks = new ArrayList<>();
    for (Task task : state.tasks("").values()) {
      if (task.getAgentId().equals(agent.getId()) && task.getLeaseUntilTick() != 0) {
        tasks.add(task);
      }
    }
    return tasks;
  }

  /** Some that run at the agent, sometimes one that does not. */
  List<Task> someOf(Agent agent) {
    List<Task> some = new ArrayList<>();
    for (Task task : runningAt(agent)) {
      if (random.nextInt(3) > 0) {
        some.add(task);
      }
    }
    if (random.nextInt(6) == 0) {
      state.task("", taskId()).ifPresent(some::add);
    }
    return some;
  }

  static HeldGrant held(Task task) {
    return HeldGrant.newBuilder().setTaskId(task.getId()).setFence(task.getFence()).build();
  }
}
