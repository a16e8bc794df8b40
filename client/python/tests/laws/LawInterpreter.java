import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.durable.DurableRun;
import io.caxton.client.durable.Pending;
import io.caxton.client.durable.Worker;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/** Runs generated programs with the Java SDK and threads. */
public final class LawInterpreter {
  static final CaxtonClient CLIENT =
      CaxtonClient.builder()
          .addresses(System.getenv("CAXTON_ADDRESSES").split(",", -1))
          .fleet(System.getenv("CAXTON_FLEET"))
          .build();
  private static final AtomicInteger PASSES = new AtomicInteger();

  private LawInterpreter() {}

  /** Calls a method that releases lack, because this program must also compile against them. */
  static Object callNewer(Object target, String name, Object... arguments) {
    try {
      for (Method method : target.getClass().getMethods()) {
        if (method.getName().equals(name)) {
          return method.invoke(target, arguments);
        }
      }
      throw new NoSuchMethodException(name);
    } catch (ReflectiveOperationException e) {
      if (e.getCause() instanceof Error exit) {
        throw exit;
      }
      throw new IllegalStateException(e);
    }
  }

  static void attempt(LawContext context, LawNode node, String id) {
    LawContext.catching(() -> sequence(context, node), e -> context.seeFailure(id, "", e));
  }

  private static void sequence(LawContext context, LawNode node) {
    node.children().forEach(child -> evaluate(context, child));
  }

  private static void evaluate(LawContext context, LawNode node) {
    switch (node.op()) {
      case "seq" -> sequence(context, node);
      case "loop" -> {
        for (int i = 0; i < node.number("times"); i++) {
          sequence(context.iteration(i), node);
        }
      }
      case "try" -> attempt(context, node, node.id());
      case "rethrow" ->
          LawContext.catching(
              () -> evaluate(context, node.children().getFirst()),
              failure -> {
                node.children().stream().skip(1).forEach(child -> evaluate(context, child));
                throw failure;
              });
      case "any", "all" -> group(context, node);
      case "threads" -> threads(context, node);
      case "say" -> {
        context.run().say("[" + context.key(node) + "]");
        context.log("say", "key", context.key(node), "speaker", context.branch().speaker());
      }
      case "on_cancel" -> new LawOperation(context, node).onCancel();
      default -> {
        LawOperation operation = new LawOperation(context, node);
        context.observe(node, operation.digest, operation::call);
      }
    }
  }

  private static void group(LawContext context, LawNode node) {
    Map<Pending<?>, LawOperation> members = new LinkedHashMap<>();
    for (LawNode child : node.children()) {
      LawOperation operation = new LawOperation(context, child);
      members.put(operation.start(), operation);
    }
    context.ask(node);
    Pending<?>[] started = members.keySet().toArray(Pending<?>[]::new);
    String winner = null;
    if (node.op().equals("any")) {
      winner = context.run().any(node.id(), started).key();
    } else {
      context.run().all(node.id(), started);
    }
    for (Pending<?> member : started) {
      LawOperation operation = members.get(member);
      if (winner != null && !member.key().equals(winner)) {
        if (!node.has("cancel") || operation.node.op().equals("effect")) {
          continue;
        }
        member.cancel();
      }
      LawContext.catching(
          () -> context.observe(operation.node, operation.digest, member::get), seen -> {});
    }
    context.see(node.id(), "", "value", winner);
  }

  /** All nodes but the first run under the lock. Returns their failures. */
  private static List<FinalFailure> branch(LawContext context, List<LawNode> nodes, Lock shared) {
    List<FinalFailure> failures = new ArrayList<>();
    Lock lock = new ReentrantLock();
    for (LawNode node : nodes) {
      lock.lock();
      try {
        LawContext.catching(() -> evaluate(context, node), failures::add);
      } finally {
        lock.unlock();
      }
      lock = shared;
    }
    return failures;
  }

  private static void threads(LawContext context, LawNode node) {
    Lock lock = new ReentrantLock();
    List<CompletableFuture<List<FinalFailure>>> branches = new ArrayList<>();
    for (LawNode child : node.children()) {
      branches.add(
          CompletableFuture.supplyAsync(
              () ->
                  branch(
                      context.thread(child),
                      node.has("lock") ? child.children() : List.of(child),
                      lock),
              Thread::startVirtualThread));
    }
    CompletableFuture.allOf(branches.toArray(CompletableFuture<?>[]::new)).join();
    for (var branch : branches) {
      if (node.has("raises") && !branch.join().isEmpty()) {
        throw branch.join().getFirst();
      }
    }
    context.see(node.id(), "", "value", null);
  }

  private static Object handle(DurableRun run, Object input) {
    LawNode program = new LawNode((Map<?, ?>) input);
    var pass = new LawContext.Pass(run, program, PASSES.incrementAndGet());
    LawContext context = LawContext.of(pass, "", 0, "");
    context.log("pass", "id", run.id(), "fence", run.task().fence(), "data", program.data());
    LawContext.catching(
        () -> sequence(context, program),
        failure -> {
          context.log("raise", "failure", failure.getMessage());
          throw failure;
        });
    String digest = context.observer().digest().get();
    Object result = LawLedger.object("digest", digest, "data", program.data());
    context.see("return", "", "value", result);
    if (program.has("fails")) {
      throw new FinalFailure("the program fails");
    }
    if (program.fields().get("next") instanceof Map<?, ?> next) {
      return callNewer(run, "continueAsNew", new LawNode(next).named(context.name() + ".next"));
    }
    return result;
  }

  public static void main(String[] args) throws ReflectiveOperationException {
    Worker.Builder builder =
        Worker.builder(CLIENT)
            .concurrency(1000)
            .lease(Duration.ofSeconds(Long.parseLong(System.getenv("LAWS_LEASE"))))
            .closeGrace(Duration.ofSeconds(Long.parseLong(System.getenv("LAWS_GRACE"))))
            .handle(LawOperation.workflow("java"), LawInterpreter::handle);
    String cache = System.getenv("LAWS_CACHE");
    // This program must also compile against releases that have no cache.
    for (Method option : Worker.Builder.class.getMethods()) {
      if (option.getName().equals("cachedRuns") && !cache.isEmpty()) {
        option.invoke(builder, Integer.parseInt(cache));
      }
    }
    if (!System.getenv("LAWS_VERSION").isEmpty()) {
      callNewer(builder, "version", System.getenv("LAWS_VERSION"));
    }
    Worker worker = builder.start();
    LawLedger.write("ready", Map.of());
    worker.awaitStopped();
  }
}
