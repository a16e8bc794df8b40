package io.caxton.jepsen.workload.documents;

import io.caxton.client.Documents;
import io.caxton.jepsen.checker.Checker;
import io.caxton.jepsen.checker.Linearizable;
import io.caxton.jepsen.checker.Statistics;
import io.caxton.jepsen.checker.WellFormed;
import io.caxton.jepsen.client.RawNode;
import io.caxton.jepsen.workload.Caller;
import io.caxton.jepsen.workload.Calls;
import io.caxton.jepsen.workload.Context;
import io.caxton.jepsen.workload.FixedNode;
import io.caxton.jepsen.workload.KeyLane;
import io.caxton.jepsen.workload.Pauses;
import io.caxton.jepsen.workload.Workload;
import io.caxton.v1.DocumentsGrpc;
import io.caxton.v1.ListDocumentsRequest;
import io.caxton.v1.ListDocumentsResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Clients compete for groups of documents, while readers that stay with one node look for stale
 * leaders.
 */
public final class DocumentsWorkload implements Workload {
  private static final int LANES = 4;
  private static final int CLIENTS_PER_LANE = 3;
  private static final int STEPS_PER_GROUP_MAX = 120;
  private static final int PAUSE_MILLIS = 40;
  private static final Duration FINAL_READ = Duration.ofSeconds(20);

  private final List<KeyLane> lanes = new ArrayList<>();
  private final AtomicLong values = new AtomicLong();

  @Override
  public String name() {
    return "documents";
  }

  @Override
  public String description() {
    return "writes conditional batches of documents, reads them by key and range, and deletes them"
        + " by prefix";
  }

  @Override
  public void setUp(Context context) {
    for (int i = 0; i < LANES; i++) {
      lanes.add(new KeyLane(context.prefix() + "-d" + i, STEPS_PER_GROUP_MAX));
    }
  }

  @Override
  public List<Worker> workers(Context context) {
    List<Worker> workers = new ArrayList<>();
    for (int i = 0; i < CLIENTS_PER_LANE; i++) {
      Documents documents = context.client(Calls.TIMEOUT).documents();
      for (KeyLane lane : lanes) {
        Random random = context.random("documents-" + workers.size());
        DocumentsClient client =
            new DocumentsClient(documents, new Caller(context), random, values);
        workers.add(paced(random, () -> client.step(lane)));
      }
    }
    for (RawNode raw : context.nodes()) {
      FixedNode node = new FixedNode(raw, FixedNode.QUESTION);
      for (KeyLane lane : lanes) {
        Caller caller = new Caller(context);
        workers.add(
            paced(context.random("documents-" + workers.size()), () -> readAt(node, caller, lane)));
      }
    }
    return workers;
  }

  private static Worker paced(Random random, Worker worker) {
    Pauses pace = new Pauses(random, PAUSE_MILLIS);
    return () -> {
      worker.step();
      pace.pause();
    };
  }

  private static void readAt(FixedNode node, Caller caller, KeyLane lane)
      throws InterruptedException {
    if (node.mayAnswer()) {
      String group = lane.key();
      ListDocumentsRequest request =
          ListDocumentsRequest.newBuilder().setPrefix(group + '/').build();
      caller.look(
          "read",
          group,
          null,
          () ->
              node.ask(
                  DocumentsGrpc.getListDocumentsMethod(), request, ListDocumentsResponse.class),
          page -> DocumentsClient.contents(page.orElseThrow().getDocumentsList()));
      lane.ended(group, true);
    }
  }

  /** Reads every group again, because a later flush, compaction or crash may have lost it. */
  @Override
  public void drain(Context context) {
    DocumentsClient client =
        new DocumentsClient(
            context.client(Calls.TIMEOUT).documents(),
            new Caller(context),
            context.random("documents-drain"),
            values);
    for (KeyLane lane : lanes) {
      lane.keys().forEach(group -> Calls.untilPresent(FINAL_READ, () -> client.read(group)));
    }
  }

  @Override
  public List<Checker> checkers() {
    return List.of(new WellFormed(), new Statistics(), new Linearizable(new DocumentsModel()));
  }
}
