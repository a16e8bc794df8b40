package io.caxton.jepsen.bench.capacity;

import static io.caxton.jepsen.bench.capacity.Checklist.verify;

import io.caxton.v1.Document;
import io.caxton.v1.DocumentsGrpc;
import io.caxton.v1.ListDocumentsRequest;
import io.caxton.v1.ListDocumentsResponse;
import io.caxton.v1.Page;
import io.caxton.v1.PurgeDocumentsRequest;
import io.caxton.v1.PurgeDocumentsResponse;
import io.caxton.v1.WriteDocumentsRequest;
import java.util.ArrayList;
import java.util.List;

/**
 * Documents under many prefixes. Each write spans prefixes, so that the files overlap in key order.
 */
final class DocumentScenario implements Scenario {
  private final Load load;
  private final CapacityWorkload workload;
  private final int prefixes;
  private final long[] batchRevisions;

  DocumentScenario(Load load, CapacityWorkload workload) {
    this.load = load;
    this.workload = workload;
    prefixes = Math.ceilDiv(workload.size(), CapacityCaller.BATCH_MAX);
    batchRevisions = new long[prefixes];
  }

  @Override
  public void fill() {
    load.run(
        "documents written",
        workload.size(),
        CapacityCaller.BATCH_MAX,
        Load.BATCH_CALLERS,
        this::write);
  }

  @Override
  public void drain() {
    load.run(
        "prefixes read and deleted",
        prefixes,
        1,
        Load.BATCH_CALLERS,
        (caller, group, to) -> delete(caller, group, readAndVerify(caller, group)));
    ListDocumentsResponse left =
        load.newCaller()
            .send(
                DocumentsGrpc.getListDocumentsMethod(), ListDocumentsRequest.getDefaultInstance());
    verify(left.getDocumentsCount() == 0, "documents remain after all were deleted");
  }

  @Override
  public boolean deletesEverything() {
    return true;
  }

  private void write(CapacityCaller caller, int from, int to) {
    WriteDocumentsRequest.Builder request = WriteDocumentsRequest.newBuilder();
    for (int number = from; number < to; number++) {
      request
          .addWritesBuilder()
          .setKey(key(number))
          .setValue(Contents.of(number, workload.payloadBytes()))
          .setExpectedRevision(0);
    }
    batchRevisions[from / CapacityCaller.BATCH_MAX] =
        caller.write(DocumentsGrpc.getWriteDocumentsMethod(), request.build()).getRevision();
  }

  /** Reads every second prefix in descending order. Returns the number of documents. */
  private int readAndVerify(CapacityCaller caller, int group) {
    List<Document> documents =
        group % 2 == 0 ? list(caller, group, false) : list(caller, group, true).reversed();
    int number = group;
    for (Document document : documents) {
      String key = key(number);
      verify(
          document.getKey().equals(key),
          "expected document %s, but got %s",
          key,
          document.getKey());
      verify(
          Contents.number(document.getValue(), workload.payloadBytes()) == number
              && document.getRevision() == batchRevisions[number / CapacityCaller.BATCH_MAX],
          "document %s has changed",
          key);
      number += prefixes;
    }
    verify(number >= workload.size(), "document %s is missing", key(number));
    return documents.size();
  }

  private static List<Document> list(CapacityCaller caller, int group, boolean descending) {
    List<Document> documents = new ArrayList<>();
    Page.Builder page = Page.newBuilder().setSize(CapacityCaller.BATCH_MAX);
    do {
      ListDocumentsResponse response =
          caller.send(
              DocumentsGrpc.getListDocumentsMethod(),
              ListDocumentsRequest.newBuilder()
                  .setPrefix(prefix(group))
                  .setDescending(descending)
                  .setPage(page)
                  .build());
      documents.addAll(response.getDocumentsList());
      page.setToken(response.getNextPageToken());
    } while (!page.getToken().isEmpty());
    return documents;
  }

  private static void delete(CapacityCaller caller, int group, int expected) {
    int deleted = 0;
    PurgeDocumentsResponse response;
    do {
      response =
          caller.write(
              DocumentsGrpc.getPurgeDocumentsMethod(),
              PurgeDocumentsRequest.newBuilder().setPrefix(prefix(group)).build());
      deleted += response.getDeleted();
    } while (response.getMore());
    verify(
        deleted == expected,
        "%d documents under %s were deleted instead of %d",
        deleted,
        prefix(group),
        expected);
  }

  /** The suffixes all have four digits, so that they sort numerically. */
  private String key(int number) {
    return prefix(number % prefixes) + (CapacityCaller.BATCH_MAX + number / prefixes);
  }

  private static String prefix(int group) {
    return "memory/" + Contents.id(group) + "/";
  }
}
