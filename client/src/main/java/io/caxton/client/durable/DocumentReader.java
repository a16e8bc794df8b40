package io.caxton.client.durable;

import io.caxton.client.Documents;
import io.caxton.v1.Document;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/**
 * Combines concurrent reads of single documents. A read never joins a request that is already in
 * flight, so it stays linearizable.
 */
final class DocumentReader {
  private static final int REQUESTS_IN_FLIGHT_MAX = 2;

  private record Read(String key, CompletableFuture<Optional<Document>> result) {}

  private final Documents documents;

  // Guarded by this.
  private List<Read> waiting = new ArrayList<>();
  private int senders;

  DocumentReader(Documents documents) {
    this.documents = documents;
  }

  Optional<Document> read(String key) throws InterruptedException, ExecutionException {
    Read read = new Read(key, new CompletableFuture<>());
    synchronized (this) {
      waiting.add(read);
      if (senders < REQUESTS_IN_FLIGHT_MAX) {
        senders++;
        Thread.startVirtualThread(this::sendAll);
      }
    }
    try {
      return read.result.get();
    } catch (ExecutionException shared) {
      // The cause may be another document, whose value is missing from the object store.
      return documents.get(key).get();
    }
  }

  private void sendAll() {
    for (List<Read> reads = take(); !reads.isEmpty(); reads = take()) {
      try {
        Map<String, Document> found =
            documents.getAll(reads.stream().map(Read::key).distinct().toList()).join();
        reads.forEach(read -> read.result.complete(Optional.ofNullable(found.get(read.key))));
      } catch (RuntimeException | Error failure) {
        reads.forEach(read -> read.result.completeExceptionally(failure));
      }
    }
  }

  private synchronized List<Read> take() {
    List<Read> reads = waiting;
    waiting = new ArrayList<>();
    if (reads.isEmpty()) {
      senders--;
    }
    return reads;
  }
}
