import io.caxton.client.agent.EffectCall;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.durable.Ask;
import io.caxton.client.durable.DurableRun;
import io.caxton.client.durable.Pending;
import io.caxton.client.durable.StepPolicy;
import io.caxton.client.durable.Workflow;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;

/** Calls the run operation that a node stands for. */
final class LawOperation {
  record NoSignal() {}

  private static final Duration BACKOFF = Duration.ofMillis(2);

  final LawNode node;
  final String digest;
  private final LawContext context;
  private final DurableRun run;
  private final String id;
  private final String key;

  LawOperation(LawContext context, LawNode node) {
    this.context = context;
    this.node = node;
    run = context.run();
    id = node.id();
    key = context.key(node);
    digest = context.ask(node);
  }

  static Workflow<Object, Object> workflow(String sdk) {
    return Workflow.of(sdk, Object.class, Object.class).retry(50, Duration.ofMillis(1));
  }

  Object call() {
    return switch (node.op()) {
      case "step" -> run.step(id, Object.class, stepPolicy(), () -> body(""));
      case "effect" -> run.effect(id, Object.class, effectPolicy(), this::effect);
      case "sleep" -> {
        run.sleep(id, millis("ms"));
        yield null;
      }
      case "signal" ->
          node.has("timeout")
              ? run.signal(id, key, Object.class, millis("timeout")).orElse(new NoSignal())
              : run.signal(id, node.has("name") ? node.text("name") : key, Object.class);
      case "question" -> run.ask(id, Ask.of("Which?").to(person()));
      case "child" -> run.call(id, child(), input());
      case "now" -> run.now(id).toString();
      case "random" -> run.random(id).nextInt();
      case "uuid" -> run.uuid(id).toString();
      case "version" -> run.version(id, 3);
      default -> throw new FinalFailure("unknown operation " + node.op());
    };
  }

  Pending<?> start() {
    return switch (node.op()) {
      case "step" -> run.startStep(id, Object.class, stepPolicy(), () -> body(""));
      case "effect" -> run.startEffect(id, Object.class, effectPolicy(), this::effect);
      case "sleep" -> run.startSleep(id, millis("ms"));
      case "signal" -> run.startSignal(id, key, Object.class);
      case "question" -> run.startQuestion(id, Ask.of("Which?").to(person()));
      case "child" -> run.start(id, child(), input());
      default -> throw new FinalFailure("unknown operation " + node.op());
    };
  }

  void onCancel() {
    DurableRun.Cleanup cleanup = run.onCancel(id, workflow(node.text("sdk")), input());
    if (node.has("cancel")) {
      cleanup.dismiss();
    }
  }

  @SuppressWarnings("unchecked")
  private Workflow<Object, Object> child() {
    Workflow<Object, Object> child = workflow(node.text("sdk"));
    return node.has("pause_on_failure")
        ? (Workflow<Object, Object>) LawInterpreter.callNewer(child, "pauseOnFailure")
        : child;
  }

  private Duration millis(String field) {
    return Duration.ofMillis(node.number(field));
  }

  private String person() {
    return context.name() + ":" + key;
  }

  private Object input() {
    return node.named(context.name() + "." + key);
  }

  private Object result(int call) {
    return LawLedger.object("call", call, "data", node.data());
  }

  private StepPolicy stepPolicy() {
    return StepPolicy.tries(node.number("tries"), BACKOFF);
  }

  private EffectPolicy effectPolicy() {
    EffectPolicy policy = EffectPolicy.REPEAT;
    if (node.has("look_up")) {
      policy = run.askOtherSide(Object.class, this::lookUp);
    } else if (node.has("hold")) {
      policy = EffectPolicy.holdFor(person());
    }
    policy = policy.tries(node.number("tries"), BACKOFF);
    return node.has("charge") ? policy.charging("laws", "calls", 1) : policy;
  }

  private Optional<Object> lookUp(EffectCall.Try call) {
    String answer = node.text("look_up");
    context.log("look_up", "key", key, "token", call.idempotencyKey(), "answer", answer);
    return answer.equals("found") ? Optional.of(result(0)) : Optional.empty();
  }

  private Object effect(EffectCall.Try call) throws Exception {
    return body(call.idempotencyKey());
  }

  private Object body(String token) throws Exception {
    int call = LawLedger.countCall(context.name(), key);
    long fence = run.task().fence();
    String outcome = "stopped";
    context.log(
        "start", "key", key, "call", call, "digest", digest, "token", token, "fence", fence);
    try {
      say(call + "a");
      Thread.sleep(millis("ms"));
      if (node.has("write")) {
        LawInterpreter.CLIENT.documents().put(UUID.randomUUID().toString(), "1").get();
      }
      LawInterpreter.attempt(LawContext.of(context.pass(), key, call, digest), node, "caught");
      say(call + "b");
      outcome = node.outcome(call);
    } finally {
      context.log("end", "key", key, "call", call, "outcome", outcome);
    }
    return switch (outcome) {
      case "ok" -> result(call);
      case "final" -> throw new FinalFailure("call " + call);
      case "lost" -> throw new SocketTimeoutException("call " + call);
      case "conflict" -> throw new Conflict();
      default -> throw new IllegalStateException("call " + call);
    };
  }

  private void say(String part) {
    if (node.has("says")) {
      run.say("[" + key + "#" + part + "]");
    }
  }

  public static final class Conflict extends RuntimeException {
    private static final long serialVersionUID = 1;

    public int statusCode() {
      return 409;
    }
  }
}
