package io.caxton.jepsen.bench.compare;

import com.google.protobuf.ByteString;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.MessageProperties;
import io.caxton.jepsen.bench.loop.Loop;
import io.caxton.jepsen.bench.loop.Meter;
import io.caxton.jepsen.bench.loop.Slot;
import io.caxton.jepsen.bench.run.Stored;
import io.caxton.jepsen.bench.task.Work;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/**
 * Cycles through a quorum queue: publish, confirm, deliver, ack. RabbitMQ answers no ack, so a
 * cycle counts when its ack is sent; one of Caxton counts only when its completion is on a
 * majority's disks.
 */
final class RabbitWork implements Work {
  private static final String QUEUE = "cycles";
  private static final int CONSUMERS = 4;

  private final Connection publishing;
  private final Connection consuming;
  private final Channel publisher;
  private final ByteString payload;
  private final Map<Integer, Cycle> slots = new ConcurrentHashMap<>();
  private final NavigableMap<Long, Cycle> unconfirmed = new ConcurrentSkipListMap<>();
  private final LongAdder confirmed = new LongAdder();
  private final LongAdder delivered = new LongAdder();

  /** A publish may wait for the socket; the threads that read answers must not. */
  private final ExecutorService sender = Executors.newSingleThreadExecutor();

  RabbitWork(RabbitCluster cluster, ByteString payload, int inFlight) throws IOException {
    this.payload = payload;
    // The queue's leader is the node at which it is declared.
    publishing = cluster.connect(0);
    consuming = cluster.connect(0);
    publisher = publishing.createChannel();
    int nodes = cluster.pids().size();
    publisher.queueDeclare(
        QUEUE,
        true,
        false,
        false,
        Map.of("x-queue-type", "quorum", "x-quorum-initial-group-size", nodes));
    for (int node = 1; node < nodes; node++) {
      // Fails at a node that is a cluster of its own.
      try (Connection other = cluster.connect(node)) {
        other.createChannel().queueDeclarePassive(QUEUE);
      }
    }
    publisher.confirmSelect();
    publisher.addConfirmListener(
        (tag, all) -> settle(tag, all, Cycle::confirmed),
        (tag, all) ->
            settle(
                tag,
                all,
                cycle -> cycle.abandoned(1, new IOException("RabbitMQ rejected a publish"))));
    for (int i = 0; i < CONSUMERS; i++) {
      consume(Math.max(1, inFlight / CONSUMERS));
    }
  }

  private void consume(int credit) throws IOException {
    Channel consumer = consuming.createChannel();
    consumer.basicQos(credit);
    consumer.basicConsume(
        QUEUE,
        false,
        (name, message) -> {
          consumer.basicAck(message.getEnvelope().getDeliveryTag(), false);
          delivered.increment();
          slots.get(ByteBuffer.wrap(message.getBody()).getInt()).halfDone();
        },
        name -> {});
  }

  private void settle(long tag, boolean allBefore, Consumer<Cycle> outcome) {
    Map<Long, Cycle> settled = unconfirmed.subMap(allBefore ? 0 : tag, true, tag, true);
    settled.values().forEach(outcome);
    settled.clear();
  }

  @Override
  public Slot slot(Loop loop) {
    return slots.computeIfAbsent(slots.size(), index -> new Cycle(loop, index));
  }

  @Override
  public List<Stored> stored(Meter meter) {
    return List.of(new Stored("publishes", confirmed.sum(), delivered.sum()));
  }

  @Override
  public void close() {
    sender.shutdownNow();
    publishing.abort();
    consuming.abort();
  }

  private final class Cycle extends Slot {
    private final byte[] body = payload.toByteArray();

    /** The confirm and the delivery come in either order. */
    private final AtomicInteger halves = new AtomicInteger();

    Cycle(Loop loop, int index) {
      super(loop);
      ByteBuffer.wrap(body).putInt(index);
    }

    @Override
    public void send() {
      sender.execute(this::publish);
    }

    private void publish() {
      try {
        unconfirmed.put(publisher.getNextPublishSeqNo(), this);
        publisher.basicPublish("", QUEUE, MessageProperties.MINIMAL_PERSISTENT_BASIC, body);
      } catch (IOException | RuntimeException failure) {
        abandoned(1, failure);
      }
    }

    void confirmed() {
      confirmed.increment();
      halfDone();
    }

    void halfDone() {
      if (halves.incrementAndGet() % 2 == 0) {
        answered(1);
      }
    }
  }
}
