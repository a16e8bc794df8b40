package io.caxton.jepsen.bench.compare;

import com.google.protobuf.ByteString;
import io.caxton.jepsen.bench.loop.Loop;
import io.caxton.jepsen.bench.loop.Meter;
import io.caxton.jepsen.bench.loop.Slot;
import io.caxton.jepsen.bench.run.Stored;
import io.caxton.jepsen.bench.task.Work;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.LongFunction;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;

/** Puts of new keys, or reads of a thousand that are stored first. */
final class EtcdWork implements Work {
  private static final int KEYS_READ = 1_000;

  private final EtcdClient client;
  private final LongFunction<CompletableFuture<?>> call;
  private final ToLongFunction<Meter> puts;
  private final AtomicLong calls = new AtomicLong();

  private EtcdWork(
      EtcdClient client, LongFunction<CompletableFuture<?>> call, ToLongFunction<Meter> puts) {
    this.client = client;
    this.call = call;
    this.puts = puts;
  }

  static EtcdWork writes(EtcdClient client, ByteString payload) {
    return new EtcdWork(client, number -> client.put(key(number), payload), Meter::acked);
  }

  static EtcdWork reads(EtcdClient client, ByteString payload) {
    LongStream.range(0, KEYS_READ)
        .mapToObj(number -> client.put(key(number), payload))
        .toList()
        .forEach(CompletableFuture::join);
    return new EtcdWork(client, number -> client.get(key(number % KEYS_READ)), meter -> KEYS_READ);
  }

  private static String key(long number) {
    return "k" + number;
  }

  @Override
  public Slot slot(Loop loop) {
    return new Call(loop);
  }

  @Override
  public List<Stored> stored(Meter meter) {
    return List.of(new Stored("puts", puts.applyAsLong(meter), client.count("k", "l")));
  }

  private final class Call extends Slot implements BiConsumer<Object, Throwable> {
    Call(Loop loop) {
      super(loop);
    }

    @Override
    public void send() {
      call.apply(calls.getAndIncrement()).whenComplete(this);
    }

    @Override
    public void accept(Object answer, Throwable failure) {
      if (failure == null) {
        answered(1);
      } else {
        failed(1, failure);
      }
    }
  }
}
