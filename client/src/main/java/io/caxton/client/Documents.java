package io.caxton.client;

import com.google.protobuf.ByteString;
import io.caxton.client.call.Calls;
import io.caxton.text.Envelope;
import io.caxton.text.ReferenceText;
import io.caxton.v1.Document;
import io.caxton.v1.DocumentsGrpc;
import io.caxton.v1.GetDocumentsRequest;
import io.caxton.v1.ListDocumentsRequest;
import io.caxton.v1.ListDocumentsResponse;
import io.caxton.v1.PurgeDocumentsRequest;
import io.caxton.v1.ReadOptions;
import io.caxton.v1.WriteDocumentsRequest;
import io.caxton.v1.WriteDocumentsResponse;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * The ordered key-value store of one fleet. A key is any text of 1 to 1,024 bytes in UTF-8, and a
 * value has at most 1 MiB. A client with an {@linkplain ClientBuilder#store object store} keeps
 * large values there and loads them when it reads. Reads are linearizable by default. Thread-safe.
 */
public final class Documents {
  private static final int KEYS_PER_CALL_MAX = 1_000;

  private final Calls calls;
  private final String fleet;

  Documents(Calls calls, String fleet) {
    this.calls = calls;
    this.fleet = fleet;
  }

  /** Creates or replaces a document, and returns its new revision. */
  public CompletableFuture<Long> put(String key, ByteString value) {
    return write(new DocumentBatch().put(key, value))
        .thenApply(WriteDocumentsResponse::getRevision);
  }

  public CompletableFuture<Long> put(String key, String value) {
    return put(key, ByteString.copyFromUtf8(value));
  }

  /** Deletes a document, and returns whether it existed. */
  public CompletableFuture<Boolean> delete(String key) {
    return write(new DocumentBatch().delete(key)).thenApply(response -> response.getDeleted() > 0);
  }

  /**
   * Applies the whole batch, or fails with a {@link DefiniteFailure} if a condition does not hold.
   */
  public CompletableFuture<WriteDocumentsResponse> write(DocumentBatch batch) {
    WriteDocumentsRequest.Builder request =
        WriteDocumentsRequest.newBuilder()
            .setFleet(fleet)
            .addAllWrites(calls.references().slimAll(batch.writes()));
    batch.taskFence().ifPresent(request::setTaskFence);
    return calls.mutate(
        DocumentsGrpc.getWriteDocumentsMethod(), call -> request.setCall(call).build(), 0);
  }

  /**
   * Deletes all documents whose keys start with a non-empty prefix, and returns their number. It
   * deletes 1,000 at a time in key order, so after any failure some may already be deleted.
   */
  public CompletableFuture<Long> deletePrefix(String prefix) {
    return purge(PurgeDocumentsRequest.newBuilder().setPrefix(requireUnicode(prefix)));
  }

  /** As {@link #deletePrefix}, for every document of the fleet. */
  public CompletableFuture<Long> deleteAll() {
    return purge(PurgeDocumentsRequest.newBuilder().setAll(true));
  }

  private CompletableFuture<Long> purge(PurgeDocumentsRequest.Builder request) {
    return purge(request.setFleet(fleet).build(), 0);
  }

  private CompletableFuture<Long> purge(PurgeDocumentsRequest request, long deletedBefore) {
    return calls
        .mutate(
            DocumentsGrpc.getPurgeDocumentsMethod(),
            call -> request.toBuilder().setCall(call).build(),
            0)
        .thenCompose(
            response -> {
              long deleted = deletedBefore + response.getDeleted();
              return response.getMore()
                  ? purge(request, deleted)
                  : CompletableFuture.completedFuture(deleted);
            });
  }

  /** Reads a document. The result is empty if it does not exist or has expired. */
  public CompletableFuture<Optional<Document>> get(String key) {
    return get(key, ReadOptions.getDefaultInstance());
  }

  public CompletableFuture<Optional<Document>> get(String key, ReadOptions read) {
    return getAll(List.of(key), read).thenApply(found -> Optional.ofNullable(found.get(key)));
  }

  /**
   * Reads the documents that exist, in the order of the keys. The result is a consistent snapshot
   * if it takes only one call, which holds 1,000 keys and about 1 MiB.
   */
  public CompletableFuture<Map<String, Document>> getAll(Collection<String> keys) {
    return getAll(keys, ReadOptions.getDefaultInstance());
  }

  public CompletableFuture<Map<String, Document>> getAll(
      Collection<String> keys, ReadOptions read) {
    return collect(
        keys.stream().map(Documents::requireUnicode).toList(), read, new LinkedHashMap<>());
  }

  private CompletableFuture<Map<String, Document>> collect(
      List<String> keys, ReadOptions read, Map<String, Document> found) {
    if (keys.isEmpty()) {
      return CompletableFuture.completedFuture(found);
    }
    int asked = Math.min(keys.size(), KEYS_PER_CALL_MAX);
    GetDocumentsRequest request =
        GetDocumentsRequest.newBuilder()
            .setFleet(fleet)
            .addAllKeys(keys.subList(0, asked))
            .setRead(read)
            .build();
    return calls
        .read(DocumentsGrpc.getGetDocumentsMethod(), request, read)
        .thenCompose(
            response -> {
              List<String> rest = keys.subList(asked - response.getUnreadKeysCount(), keys.size());
              return loadAll(response.getDocumentsList())
                  .thenAccept(documents -> documents.forEach(one -> found.put(one.getKey(), one)))
                  .thenCompose(added -> collect(rest, read, found));
            });
  }

  /** Reads one page of a key range in this fleet. */
  public CompletableFuture<ListDocumentsResponse> list(ListDocumentsRequest request) {
    return calls
        .read(
            DocumentsGrpc.getListDocumentsMethod(),
            request.toBuilder().setFleet(fleet).build(),
            request.getRead())
        .thenCompose(
            page ->
                loadAll(page.getDocumentsList())
                    .thenApply(
                        loaded ->
                            page.toBuilder().clearDocuments().addAllDocuments(loaded).build()));
  }

  /**
   * Streams the documents whose keys start with the prefix; see {@link
   * #scan(ListDocumentsRequest)}.
   */
  public Stream<Document> scan(String prefix) {
    return scan(ListDocumentsRequest.newBuilder().setPrefix(requireUnicode(prefix)).build());
  }

  /** As {@link #scan(String)}, starting at the highest key. */
  public Stream<Document> scanDescending(String prefix) {
    return scan(
        ListDocumentsRequest.newBuilder()
            .setPrefix(requireUnicode(prefix))
            .setDescending(true)
            .build());
  }

  /**
   * Streams a key range in order. This method waits for the first page, and the stream waits for
   * each further page when it needs it. Both may throw {@link CaxtonException}. Later pages include
   * writes made during the scan.
   */
  public Stream<Document> scan(ListDocumentsRequest request) {
    return Stream.iterate(
            page(request, request.getPage().getToken()),
            Objects::nonNull,
            last ->
                last.getNextPageToken().isEmpty() ? null : page(request, last.getNextPageToken()))
        .flatMap(page -> page.getDocumentsList().stream());
  }

  private ListDocumentsResponse page(ListDocumentsRequest request, String token) {
    return CaxtonException.join(
        list(request.toBuilder().setPage(request.getPage().toBuilder().setToken(token)).build()));
  }

  /** The object store blocks, so it must not be read on a network thread. */
  private CompletableFuture<List<Document>> loadAll(List<Document> documents) {
    return documents.stream()
            .allMatch(
                one -> ReferenceText.in(one.getValue()).isEmpty() && !Envelope.is(one.getValue()))
        ? CompletableFuture.completedFuture(documents)
        : CompletableFuture.supplyAsync(
            () -> documents.stream().map(this::load).toList(), calls.virtual());
  }

  private Document load(Document document) {
    return document.toBuilder().setValue(calls.references().load(document.getValue())).build();
  }

  /** Protobuf would send half of a surrogate pair as '?', which is another document's key. */
  static String requireUnicode(String key) {
    if (key.codePoints().anyMatch(point -> Character.getType(point) == Character.SURROGATE)) {
      throw new IllegalArgumentException("the key '" + key + "' contains half of a surrogate pair");
    }
    return key;
  }
}
