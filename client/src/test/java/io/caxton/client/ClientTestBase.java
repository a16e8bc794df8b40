package io.caxton.client;

import com.google.protobuf.ByteString;
import io.caxton.client.call.Calls;
import io.caxton.client.fake.FakeCluster;
import io.caxton.client.fake.ManualTimer;
import io.caxton.v1.NewTask;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;

/** Three fake nodes and clients that are closed after each test. */
public abstract class ClientTestBase {
  protected static final Duration MANUAL_CALL_TIMEOUT = Duration.ofHours(1);

  protected final FakeCluster cluster = new FakeCluster(3);
  protected final ManualTimer timer = new ManualTimer();
  private final List<CaxtonClient> clients = new ArrayList<>();

  @AfterEach
  void closeAll() {
    clients.forEach(CaxtonClient::close);
    cluster.close();
  }

  protected ClientBuilder builder() {
    return CaxtonClient.builder()
        .addresses(cluster.addresses())
        .callTimeout(Duration.ofSeconds(20));
  }

  protected CaxtonClient client() {
    return open(builder());
  }

  protected CaxtonClient open(ClientBuilder builder) {
    CaxtonClient client = builder.build();
    clients.add(client);
    return client;
  }

  /** Opens a client whose time passes only through {@link #timer}. */
  protected CaxtonClient openManual(ClientBuilder builder) {
    var config = builder.callTimeout(MANUAL_CALL_TIMEOUT).config();
    CaxtonClient client = new CaxtonClient(new Calls(config, timer, CaxtonException::of));
    clients.add(client);
    return client;
  }

  /** As {@link #openManual}, but the client has submitted the task "first" and is idle. */
  protected CaxtonClient connectManual(ClientBuilder builder) {
    CaxtonClient client = openManual(builder);
    client.tasks().submit(task("first")).join();
    awaitIdle(client);
    return client;
  }

  /**
   * A future completes before its batch is released. One thread handles all responses, so a further
   * round trip waits for that release.
   */
  protected static void awaitIdle(CaxtonClient client) {
    client.tasks().get("first").join();
  }

  protected static NewTask task(String id) {
    return NewTask.newBuilder().setId(id).setPayload(ByteString.copyFromUtf8(id)).build();
  }

  /** The exception that the call ends with. */
  protected static CaxtonException failure(CompletableFuture<?> call) {
    try {
      Object result = call.join();
      throw new AssertionError("succeeded with " + result);
    } catch (CompletionException e) {
      if (e.getCause() instanceof CaxtonException failure) {
        return failure;
      }
      throw e;
    }
  }
}
