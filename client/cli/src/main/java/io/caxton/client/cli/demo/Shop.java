package io.caxton.client.cli.demo;

import com.google.protobuf.ByteString;
import io.caxton.client.AgentEpoch;
import io.caxton.client.AgentMessages;
import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.cluster.Children;
import io.caxton.v1.Message;
import io.caxton.v1.NewMessage;
import io.caxton.v1.NewTask;
import io.caxton.v1.OpenConversationRequest;
import io.caxton.v1.Performative;
import io.caxton.v1.RegisterAgentRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;

/**
 * Customers of a bookshop: they order, ask how much was sold, and every now and then its staff is
 * killed in the middle of its work. Runs until it is closed, or the server ends.
 */
public final class Shop implements AutoCloseable {
  private static final long ROUND_MILLIS = 250;
  private static final int ROUNDS_A_QUESTION = 8;
  private static final int ROUNDS_A_CONVERSATION = 96;
  private static final int ROUNDS_A_KILL = 100;

  /** Covers come in waves, faster than they are drawn. */
  private static final int ROUNDS_A_WAVE = 120;

  private static final int COVERS_A_WAVE = 60;

  private final CaxtonClient client;
  private final String address;
  private final Children children = new Children();

  /** Tells apart the tasks of several starts in one folder. */
  private final String run = Long.toString(System.currentTimeMillis() / 1_000, 36);

  private final Thread customers = new Thread(this::open, "bookshop");
  private volatile boolean closed;

  /**
   * @param address of the server, which serves
   */
  public Shop(String address) {
    this.address = address;
    client =
        CaxtonClient.builder()
            .environment(Map.of())
            .addresses(address)
            .clientName("bookshop")
            .build();
    customers.setDaemon(true);
  }

  public void start() {
    customers.start();
  }

  private void open() {
    try {
      Shelf.fill(client);
      AgentMessages desk = desk();
      Process staff = children.start(Staff.process(address));
      RefundAgent.submitExamples(client);
      Process refunds = children.start(RefundAgent.process(address));
      for (int round = 0; !closed; round++) {
        if (!refunds.isAlive()) {
          refunds = children.start(RefundAgent.process(address));
        }
        if (round % ROUNDS_A_KILL == ROUNDS_A_KILL - 1) {
          staff.destroyForcibly().waitFor();
          staff = children.start(Staff.process(address));
        }
        order(round);
        if (round % ROUNDS_A_QUESTION == 0) {
          ask(desk, round);
        }
        LockSupport.parkNanos(Duration.ofMillis(ROUND_MILLIS).toNanos());
      }
    } catch (CaxtonException | IOException | InterruptedException over) {
      if (!closed) {
        System.err.println("caxton: the demo stopped: " + over.getMessage());
      }
    }
  }

  private AgentMessages desk() {
    AgentEpoch desk = null;
    for (String id : new String[] {"publisher", "front-desk"}) {
      desk =
          AgentEpoch.of(
              CaxtonException.join(
                  client
                      .agents()
                      .register(
                          RegisterAgentRequest.newBuilder()
                              .setAgentId(id)
                              .setLeaseMillis(3_600_000)
                              .build())));
    }
    AgentMessages messages = client.conversations().of(desk);
    String talk = "reprint-" + run;
    open(messages, talk, "A new edition of Dubliners");
    // The publisher never reads its mail: the console shows who waits for whom.
    question(messages, talk, "publisher", "When can you print 500 more?", "when");
    return messages;
  }

  private static void open(AgentMessages desk, String id, String topic) {
    CaxtonException.join(
        desk.open(
            OpenConversationRequest.newBuilder().setConversationId(id).setTopic(topic).build()));
  }

  private static void question(
      AgentMessages desk, String talk, String to, String text, String replyWith) {
    CaxtonException.join(
        desk.send(
            NewMessage.newBuilder()
                .setConversationId(talk)
                .setToAgent(to)
                .setPerformative(Performative.PERFORMATIVE_QUERY)
                .setBody(ByteString.copyFromUtf8(text))
                .setReplyWith(replyWith)
                .build()));
  }

  private void ask(AgentMessages desk, int round) {
    String talk = "sales-" + run + "-" + round / ROUNDS_A_CONVERSATION;
    if (round % ROUNDS_A_CONVERSATION == 0) {
      open(desk, talk, "How business goes");
      if (round > 0) {
        CaxtonException.join(
            desk.close("sales-" + run + "-" + (round / ROUNDS_A_CONVERSATION - 1)));
      }
    }
    try {
      question(desk, talk, "bookkeeper", "Another one sold. How many is that?", "q" + round);
      for (Message answer : CaxtonException.join(desk.receive(10, Duration.ZERO))) {
        CaxtonException.join(desk.ack(AgentMessages.id(answer)));
      }
    } catch (CaxtonException notThere) {
      // At first, and while it is away: it is asked again soon.
    }
  }

  private void order(int round) {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    submit("order-" + run + "-" + round, "orders", Shelf.book(round) + " for customer " + round);
    if (random.nextInt(200) == 0) {
      submit("letter-" + run + "-" + round, "letters", "a letter to customer 404: no address");
    }
    if (random.nextInt(80) == 0) {
      Shelf.sell(client, "sale-" + run + "-" + round, round, random.nextInt(3) == 0);
    }
    if (round % ROUNDS_A_WAVE == 0) {
      for (int i = 0; i < COVERS_A_WAVE; i++) {
        submit("cover-" + run + "-" + (round + i), "covers", "a cover for " + Shelf.book(i));
      }
    }
  }

  private void submit(String id, String queue, String text) {
    CaxtonException.join(
        client
            .tasks()
            .submit(
                NewTask.newBuilder()
                    .setId(id)
                    .setQueue(queue)
                    .setPayload(ByteString.copyFromUtf8(text))
                    .build()));
  }

  @Override
  public void close() {
    closed = true;
    children.killAll();
    client.close();
  }
}
