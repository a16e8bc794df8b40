package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.caxton.client.AgentEpoch;
import io.caxton.client.CaxtonClient;
import io.caxton.client.GrantedTasks;
import io.caxton.client.codec.TypeRef;
import io.caxton.client.durable.KeyedAgent;
import io.caxton.client.durable.KeyedHandler;
import io.caxton.client.durable.KeyedMethod;
import io.caxton.client.durable.RunFailed;
import io.caxton.client.durable.RunHandle;
import io.caxton.client.durable.Worker;
import io.caxton.client.durable.Workflow;
import io.caxton.client.store.ObjectStore;
import io.caxton.v1.DocumentWrite;
import io.caxton.v1.Grant;
import io.caxton.v1.Label;
import io.caxton.v1.NewTask;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class KeyedAgentsTest extends RunTestBase {
  private static final KeyedAgent<List<String>> NOTES =
      KeyedAgent.of("notes", new TypeRef<List<String>>() {}, List.of());
  private static final KeyedMethod<List<String>, String, Integer> ADD =
      NOTES.method("add", String.class, Integer.class);
  private static final KeyedMethod<List<String>, String, Integer> OTHER =
      NOTES.method("other", String.class, Integer.class);
  private static final Workflow<String, Integer> RELAY =
      Workflow.of("relay", String.class, Integer.class);
  private static final KeyedHandler<List<String>, String, Integer> APPEND =
      (run, state, note) -> {
        state.get().add(note);
        return state.get().size();
      };

  private Worker worker(KeyedHandler<List<String>, String, Integer> other) {
    return closing(
        Worker.builder(client)
            .handle(ADD, APPEND)
            .handle(OTHER, other)
            .handle(RELAY, (run, key) -> run.call("add", ADD.forKey(key), "relayed"))
            .start());
  }

  private List<String> notes(String key) {
    return NOTES.state(client, key).orElse(List.of());
  }

  private static NewTask.Builder raw(String method, String key, String json) {
    return task("notes", json)
        .addLabels(Label.newBuilder().setKey("method").setValue(method))
        .addLabels(Label.newBuilder().setKey("key").setValue(key));
  }

  private void assertFailsOnce(NewTask.Builder task, String message) {
    assertThat(ended(submit(task)).getFailuresList())
        .singleElement()
        .satisfies(failure -> assertThat(failure.getMessage()).contains(message));
  }

  @Test
  void shouldKeepTheOrderOfEachKeyAcrossWorkers() {
    List<String> keys =
        List.of("user:40", "ann+1@example.com", "会話 😀", "sha256:0", "x".repeat(256));
    List<RunHandle<Integer>> results = new ArrayList<>();
    for (String note : List.of("a", "b", "c")) {
      keys.forEach(key -> results.add(ADD.forKey(key).submit(client, note)));
    }
    worker(APPEND);
    worker((run, state, note) -> 0);

    for (int i = 0; i < results.size(); i++) {
      assertThat(results.get(i).result()).isEqualTo(1 + i / keys.size());
    }
    assertThat(NOTES.states(client))
        .containsExactlyInAnyOrderElementsOf(
            keys.stream().map(key -> Map.entry(key, List.of("a", "b", "c"))).toList());
    assertThatThrownBy(() -> ADD.forKey("")).hasMessageContaining("1 to 256");
  }

  @Test
  void shouldHoldTheKeyAndHideChangesWhileACallWaits() {
    worker(
        (run, state, note) -> {
          state.get().add(run.step("load", String.class, () -> called(note).toStringUtf8()));
          return APPEND.handle(run, state, run.signal("wait", "go", String.class));
        });
    RunHandle<Integer> waiting = OTHER.forKey("ann").submit(client, "first");
    RunHandle<Integer> behind = ADD.forKey("ann").submit(client, "third");
    soon().until(() -> waiting.history().size() == 2);
    assertThat(RELAY.submit(client, "bob").result()).isEqualTo(1);
    assertThat(NOTES.state(client, "ann")).isEmpty();

    waiting.signal("go", "second");

    assertThat(behind.result()).isEqualTo(3);
    assertThat(notes("ann")).containsExactly("first", "second", "third");
    assertThat(calls).containsExactly("first");
  }

  @Test
  void shouldLeaveTheStateUnchangedWhenACallFails() {
    worker(
        (run, state, how) -> {
          state.get().add("lost");
          switch (how) {
            case "inside a step" -> run.step("set", () -> state.set(List.of()));
            case "the limit is" -> state.set(List.of("x".repeat(1 << 20)));
            case "timeout" -> new CountDownLatch(1).await();
            default -> throw new IllegalStateException(how);
          }
          return 0;
        });
    ADD.call(client, "ann", "kept");
    var once = OTHER.with(call -> call.retry(1, Duration.ZERO));

    for (String how : List.of("broken", "inside a step", "the limit is")) {
      assertThatThrownBy(() -> once.call(client, "ann", how))
          .isInstanceOf(RunFailed.class)
          .hasMessageContaining(how);
    }
    assertThatThrownBy(
            () ->
                once.with(call -> call.attemptTimeout(Duration.ofSeconds(1)))
                    .call(client, "ann", "timeout"))
        .isInstanceOf(RunFailed.class);

    assertThat(ADD.call(client, "ann", "next")).isEqualTo(2);
  }

  @Test
  void shouldFailInsteadOfDeadlocking() {
    worker(
        (run, state, how) -> {
          Workflow<String, Integer> self = ADD.forKey(state.key());
          return switch (how) {
            case "call" -> run.call("self", self, "x");
            case "get" -> run.start("self", self, "x").get();
            case "all" -> run.all("all", List.of(run.start("self", self, "x"))).size();
            case "any" -> run.any("any", List.of(run.start("self", self, "x"))).get();
            case "cycle" -> run.call("relay", RELAY, state.key());
            case "client" ->
                run.startStep("self", Integer.class, () -> ADD.call(client, state.key(), "x"))
                    .get();
            case "handle" -> self.submit(client, "x").result();
            default -> {
              run.startDetached("later", self, "follow-up");
              yield run.call("other", ADD.forKey("bob"), "x");
            }
          };
        });

    for (String how : List.of("call", "get", "all", "any", "cycle", "client", "handle")) {
      assertThatThrownBy(() -> OTHER.call(client, how, how), how)
          .hasMessageContaining("would deadlock");
    }
    assertThat(OTHER.call(client, "ann", "allowed")).isEqualTo(1);
    assertThat(ADD.call(client, "ann", "last")).isEqualTo(2);
  }

  @Test
  void shouldNotRestoreDeletedState() {
    worker(
        (run, state, note) -> {
          if (note.equals("clear")) {
            state.clear();
            return 0;
          }
          run.step("delete", () -> NOTES.deleteState(client, state.key()));
          return APPEND.handle(run, state, note);
        });
    ADD.call(client, "ann", "secret");

    OTHER.call(client, "ann", "new");
    assertThat(notes("ann")).containsExactly("new");

    OTHER.call(client, "ann", "clear");
    assertThat(NOTES.state(client, "ann")).isEmpty();
  }

  @Test
  void shouldServePlainTasksAndCleanups() {
    worker(
        (run, state, note) -> {
          run.onCancel("undo", ADD.forKey(state.key()), note);
          state.get().add("lost");
          return run.signal("wait", "never", Integer.class);
        });
    assertThat(result(submit(raw("add", "ann@example.com", "\"a\"")))).isEqualTo("1");
    assertThat(result(submit(raw("add", "", "\"a\"").removeLabels(1).setOrderingKey("bob"))))
        .isEqualTo("1");
    assertFailsOnce(raw("ad", "bob", "\"a\""), "one of [add, other]");
    assertFailsOnce(raw("add", "", "\"a\""), "needs a key");
    assertFailsOnce(raw("add", "bob", "7"), "expected String, but found 7");
    assertFailsOnce(raw("add", "bob", "\"a\"").setOrderingKey("ann"), "must be 'bob'");

    RunHandle<Integer> cancelled = OTHER.forKey("bob").submit(client, "undone");
    soon().until(() -> cancelled.history().size() == 2);
    cancelled.cancel();

    soon().untilAsserted(() -> assertThat(notes("bob")).containsExactly("a", "undone"));
  }

  @Test
  void shouldShareCommitsAndRejectOnlyTheTaskThatWasCancelled() {
    int size = 700;
    GrantedTasks granted =
        client.tasks().of(new AgentEpoch("idle", agent("idle", task -> ByteString.EMPTY).epoch()));
    client.tasks().submitAll(Collections.nCopies(size, task("plain", "").build())).join();
    List<Grant> grants = granted.claim(size, Duration.ZERO, "plain").join().getGrantsList();
    client.tasks().cancel(grants.get(size - 10).getTaskId()).join();

    assertThat(completeAll(granted, grants.subList(0, size - 20))).containsOnly(true);
    assertThat(
            client
                .documents()
                .scan("done/")
                .map(document -> document.getRevision())
                .distinct()
                .count())
        .isLessThan(size / 2);
    List<Boolean> rest = completeAll(granted, grants.subList(size - 20, size));

    assertThat(rest).containsOnlyOnce(false).element(10).isEqualTo(false);
    assertThat(client.documents().scan("done/")).hasSize(size - 1);
  }

  private static List<Boolean> completeAll(GrantedTasks granted, List<Grant> grants) {
    List<CompletableFuture<Boolean>> accepted = new ArrayList<>();
    for (Grant grant : grants) {
      DocumentWrite write =
          DocumentWrite.newBuilder()
              .setKey("done/" + grant.getTaskId())
              .setValue(bytes("x"))
              .build();
      accepted.add(
          granted
              .complete(grant, ByteString.EMPTY, write)
              .handle((state, failure) -> failure == null));
    }
    return accepted.stream().map(CompletableFuture::join).toList();
  }

  @Test
  void shouldKeepALargeStateInTheObjectStore(@TempDir Path folder) {
    CaxtonClient storing =
        closing(caxton.newClient().store(ObjectStore.folder(folder), 1_024).build());
    closing(Worker.builder(storing).handle(ADD, APPEND).start());
    ADD.call(storing, "ann", "x".repeat(2 << 20));

    assertThat(ADD.call(storing, "ann", "y")).isEqualTo(2);
  }
}
