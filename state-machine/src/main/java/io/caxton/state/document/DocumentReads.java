package io.caxton.state.document;

import io.caxton.state.fleet.FleetTable;
import io.caxton.state.fleet.FleetView;
import io.caxton.state.index.DocumentKeys;
import io.caxton.state.table.IndexKey;
import io.caxton.state.table.TableView;
import io.caxton.state.view.State;
import io.caxton.v1.Document;
import io.caxton.v1.GetDocumentsRequest;
import io.caxton.v1.GetDocumentsResponse;
import io.caxton.v1.ListDocumentsRequest;
import io.caxton.v1.ListDocumentsResponse;
import io.caxton.v1.StoredDocument;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Reads documents from a frozen state. A response ends when {@code fits} rejects a document, which
 * it must not do for the first.
 */
public final class DocumentReads {
  private static final int DEFAULT_PAGE_SIZE = 100;

  /** Limits the work of a page whose range is full of expired rows. */
  private static final int EXAMINED_ROWS_MAX = 10_000;

  private DocumentReads() {}

  public static GetDocumentsResponse.Builder get(
      State state, GetDocumentsRequest request, Predicate<Document> fits) {
    FleetView fleet = state.fleet(request.getFleet());
    GetDocumentsResponse.Builder response = GetDocumentsResponse.newBuilder();
    List<String> keys = request.getKeysList();
    for (int i = 0; i < keys.size(); i++) {
      StoredDocument row = fleet.table(FleetTable.DOCUMENTS).get(keys.get(i));
      if (DocumentStore.isLive(row, state.wallMillis())) {
        Document document = withValue(fleet, row.getDocument());
        if (!fits.test(document)) {
          return response.addAllUnreadKeys(keys.subList(i, keys.size()));
        }
        response.addDocuments(document);
      }
    }
    return response;
  }

  public static ListDocumentsResponse.Builder list(
      State state, ListDocumentsRequest request, Predicate<Document> fits) {
    FleetView fleet = state.fleet(request.getFleet());
    int size = request.getPage().getSize() == 0 ? DEFAULT_PAGE_SIZE : request.getPage().getSize();
    ListDocumentsResponse.Builder page = ListDocumentsResponse.newBuilder();
    Iterator<StoredDocument> rows = remaining(fleet, request).iterator();
    String lastKey = "";
    for (int i = 0;
        i < EXAMINED_ROWS_MAX && page.getDocumentsCount() < size && rows.hasNext();
        i++) {
      StoredDocument row = rows.next();
      Document stored = row.getDocument();
      if (DocumentStore.isLive(row, state.wallMillis())) {
        Document document =
            request.getKeysOnly()
                ? stored.toBuilder().clearValue().build()
                : withValue(fleet, stored);
        if (!fits.test(document)) {
          return page.setNextPageToken(token(request, lastKey));
        }
        page.addDocuments(document);
      }
      lastKey = stored.getKey();
    }
    return rows.hasNext() ? page.setNextPageToken(token(request, lastKey)) : page;
  }

  public static Stream<String> keys(State state, String fleet, String prefix) {
    return remaining(
            state.fleet(fleet), ListDocumentsRequest.newBuilder().setPrefix(prefix).build())
        .filter(row -> DocumentStore.isLive(row, state.wallMillis()))
        .map(row -> row.getDocument().getKey());
  }

  private static Stream<StoredDocument> remaining(FleetView fleet, ListDocumentsRequest request) {
    byte[] prefix = DocumentKeys.startingWith(request.getPrefix());
    byte[] from = DocumentKeys.exactly(request.getStartKey());
    byte[] to =
        request.getEndKey().isEmpty()
            ? IndexKey.after(prefix)
            : DocumentKeys.exactly(request.getEndKey());
    Optional<byte[]> last = lastKey(request).map(DocumentKeys::exactly);
    TableView<StoredDocument> table = fleet.table(FleetTable.DOCUMENTS);
    return request.getDescending()
        ? table.scan(prefix, from, last.orElse(to), true)
        : table.scan(prefix, last.map(IndexKey::after).orElse(from), to, false);
  }

  private static Document withValue(FleetView fleet, Document stored) {
    return DocumentStore.hasSeparateValue(stored)
        ? stored.toBuilder()
            .setValue(fleet.table(FleetTable.DOCUMENT_VALUES).get(stored.getKey()).getValue())
            .build()
        : stored;
  }

  /** The hash detects a token that was cut short or belongs to another range. */
  private static String token(ListDocumentsRequest request, String lastKey) {
    int hash =
        Objects.hash(
            request.getPrefix(),
            request.getStartKey(),
            request.getEndKey(),
            request.getDescending(),
            lastKey);
    return Integer.toHexString(hash)
        + '.'
        + Base64.getUrlEncoder()
            .withoutPadding()
            .encodeToString(lastKey.getBytes(StandardCharsets.UTF_8));
  }

  /** The key at which the previous page ended; empty unless the request has a valid page token. */
  static Optional<String> lastKey(ListDocumentsRequest request) {
    String token = request.getPage().getToken();
    try {
      byte[] key = Base64.getUrlDecoder().decode(token.substring(token.indexOf('.') + 1));
      return Optional.of(new String(key, StandardCharsets.UTF_8))
          .filter(last -> token(request, last).equals(token));
    } catch (IllegalArgumentException notBase64) {
      return Optional.empty();
    }
  }
}
