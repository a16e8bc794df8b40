package io.caxton.jepsen.bench.task;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.jepsen.bench.loop.Loop;
import io.caxton.jepsen.bench.loop.Meter;
import io.caxton.jepsen.bench.loop.Slot;
import io.caxton.jepsen.bench.run.Stored;
import io.caxton.v1.GetTaskResponse;
import io.caxton.v1.NewTask;
import io.caxton.v1.ReadOptions;
import io.caxton.v1.Submitted;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/** Reads a thousand tasks, which it stores first, again and again. */
public final class ReadWork implements Work {
  private static final int TASKS = 1_000;

  private final CaxtonClient client;
  private final ReadOptions read;
  private final String queue = Queues.newName();
  private final List<String> ids = new ArrayList<>();

  public ReadWork(CaxtonClient client, ReadOptions read, ByteString payload) {
    this.client = client;
    this.read = read;
    NewTask task = NewTask.newBuilder().setQueue(queue).setPayload(payload).build();
    List<CompletableFuture<Submitted>> calls = new ArrayList<>();
    for (int i = 0; i < TASKS; i++) {
      calls.add(client.tasks().submit(task));
    }
    calls.forEach(call -> ids.add(CaxtonException.join(call).getTaskId()));
  }

  @Override
  public Slot slot(Loop loop) {
    return new Read(loop);
  }

  @Override
  public List<Stored> stored(Meter meter) {
    return List.of(new Stored("submits", ids.size(), Queues.count(client, queue)));
  }

  private final class Read extends Slot implements BiConsumer<GetTaskResponse, Throwable> {
    private int next;

    Read(Loop loop) {
      super(loop);
    }

    @Override
    public void send() {
      String id = ids.get(next);
      next = (next + 1) % TASKS;
      client.tasks().get(id, read).whenComplete(this);
    }

    @Override
    public void accept(GetTaskResponse response, Throwable failure) {
      if (failure == null) {
        answered(1);
      } else {
        failed(1, failure);
      }
    }
  }
}
