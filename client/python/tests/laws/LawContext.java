import io.caxton.client.agent.EffectFailed;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.durable.ChildFailed;
import io.caxton.client.durable.DurableRun;
import io.caxton.client.durable.QuestionAnswer;
import io.caxton.client.durable.StepFailed;
import io.caxton.client.durable.WaitCancelled;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A place in one pass of a handler. */
record LawContext(Pass pass, DurableRun run, String path, Observer observer, Branch branch) {
  record Pass(DurableRun root, LawNode program, int number) {}

  /** The handler, or one call of a body, with the digest of all that it has seen. */
  record Observer(String scope, int call, AtomicReference<String> digest) {}

  /** A thread, which knows only the digest at its own last observation. */
  record Branch(String speaker, AtomicReference<String> digest) {}

  static LawContext of(Pass pass, String scope, int call, String digest) {
    return new LawContext(
        pass,
        pass.root(),
        scope.isEmpty() ? "" : scope + "/",
        new Observer(scope, call, new AtomicReference<>(digest)),
        new Branch("", new AtomicReference<>(digest)));
  }

  /** Catches only recorded failures. */
  static void catching(Runnable work, Consumer<FinalFailure> handler) {
    try {
      work.run();
    } catch (StepFailed | EffectFailed | ChildFailed | WaitCancelled failure) {
      handler.accept(failure);
    }
  }

  LawContext iteration(int i) {
    return new LawContext(pass, run.scope(i), path + i + "/", observer, branch);
  }

  LawContext thread(LawNode node) {
    Branch forked = new Branch(key(node), new AtomicReference<>(branch.digest().get()));
    return new LawContext(pass, run, path, observer, forked);
  }

  String name() {
    return pass.program().text("name");
  }

  String key(LawNode node) {
    return path + node.id();
  }

  void log(String event, Object... pairs) {
    log(event, LawLedger.object(pairs));
  }

  private void log(String event, Map<String, Object> fields) {
    fields.putAll(Map.of("run", name(), "pass", pass.number()));
    LawLedger.write(event, fields);
  }

  String ask(LawNode node) {
    log("ask", "key", key(node), "scope", observer.scope(), "speaker", branch.speaker());
    return branch.digest().get();
  }

  void see(String id, String asked, String kind, Object outcome) {
    Map<String, Object> fields = LawLedger.object("key", path + id, kind, outcome);
    if (!branch.speaker().isEmpty()) {
      LawLibrary.call();
    }
    synchronized (observer) {
      String digest = Integer.toHexString((observer.digest().get() + fields).hashCode());
      observer.digest().set(digest);
      branch.digest().set(digest);
      fields.putAll(Map.of("scope", observer.scope(), "call", observer.call(), "digest", asked));
      fields.put("speaker", branch.speaker());
      log("see", fields);
    }
  }

  void observe(LawNode node, String asked, Supplier<?> operation) {
    catching(
        () -> {
          switch (operation.get()) {
            case LawOperation.NoSignal none -> see(node.id(), asked, "error", List.of("timeout"));
            case QuestionAnswer answer -> see(node.id(), asked, "value", answer.text());
            case null -> see(node.id(), asked, "value", null);
            case Object value -> see(node.id(), asked, "value", value);
          }
        },
        failure -> {
          seeFailure(node.id(), asked, failure);
          throw failure;
        });
  }

  void seeFailure(String id, String asked, FinalFailure failure) {
    var error = new ArrayList<>(List.of(failure.getClass().getSimpleName(), failure.getMessage()));
    if (pass.program().has("cause")) {
      for (String accessor : List.of("type", "status", "traceback", "getCause")) {
        try {
          error.add(String.valueOf(failure.getClass().getMethod(accessor).invoke(failure)));
        } catch (ReflectiveOperationException notInThisRelease) {
          error.add("");
        }
      }
    }
    see(id, asked, "error", error);
  }
}
