package io.caxton.state.document;

import com.google.protobuf.ByteString;
import io.caxton.state.check.Checks;
import io.caxton.state.check.CommonChecks;
import io.caxton.state.check.PageChecks;
import io.caxton.state.check.Path;
import io.caxton.v1.DocumentWrite;
import io.caxton.v1.GetDocumentsRequest;
import io.caxton.v1.ListDocumentsRequest;
import io.caxton.v1.PurgeDocumentsRequest;
import io.caxton.v1.TaskFence;
import io.caxton.v1.WriteDocumentsRequest;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Validates requests for documents. */
public final class DocumentChecks {
  public static final int OWNED_PREFIXES_MAX = 8;

  private static final int KEY_BYTES_MAX = 1_024;
  private static final int VALUE_BYTES_MAX = 1 << 20;
  private static final long TTL_MILLIS_MAX = 3_653 * 86_400_000L;

  private DocumentChecks() {}

  static void check(Checks checks, WriteDocumentsRequest request) {
    CommonChecks.call(checks, request.getCall());
    CommonChecks.fleet(checks, request.getFleet());
    checks.items(Path.ROOT, "writes", request.getWritesCount());
    writes(checks, "writes", request.getWritesList());
    if (request.hasTaskFence()) {
      fence(checks, request.getTaskFence());
    } else if (request.getOwnedPrefixesCount() > 0) {
      checks.fail(Path.ROOT, "task_fence", "not given", "owned_prefixes requires it");
    }
    checks.countMax(
        Path.ROOT, "owned_prefixes", request.getOwnedPrefixesCount(), OWNED_PREFIXES_MAX);
    for (int i = 0; i < request.getOwnedPrefixesCount() && !checks.failed(); i++) {
      key(checks, Path.ROOT, "owned_prefixes[" + i + "]", request.getOwnedPrefixes(i));
    }
  }

  static void check(Checks checks, PurgeDocumentsRequest request) {
    CommonChecks.call(checks, request.getCall());
    CommonChecks.fleet(checks, request.getFleet());
    checks.textMax(Path.ROOT, "prefix", request.getPrefix(), KEY_BYTES_MAX);
    if (request.getPrefix().isEmpty() != request.getAll()) {
      checks.fail(
          Path.ROOT,
          "prefix",
          Checks.shown(request.getPrefix()),
          "either give a prefix, or set all to delete every document of the fleet");
    }
  }

  public static void checkRead(Checks checks, GetDocumentsRequest request) {
    PageChecks.reading(checks, request.getFleet(), request.getRead());
    checks.items(Path.ROOT, "keys", request.getKeysCount());
    for (int i = 0; i < request.getKeysCount() && !checks.failed(); i++) {
      key(checks, Path.ROOT, "keys[" + i + "]", request.getKeys(i));
    }
  }

  public static void checkRead(Checks checks, ListDocumentsRequest request) {
    PageChecks.reading(checks, request.getFleet(), request.getRead());
    checks.textMax(Path.ROOT, "prefix", request.getPrefix(), KEY_BYTES_MAX);
    checks.textMax(Path.ROOT, "start_key", request.getStartKey(), KEY_BYTES_MAX);
    checks.textMax(Path.ROOT, "end_key", request.getEndKey(), KEY_BYTES_MAX);
    if (!request.getEndKey().isEmpty()
        && ByteString.unsignedLexicographicalComparator()
                .compare(request.getStartKeyBytes(), request.getEndKeyBytes())
            > 0) {
      checks.fail(
          Path.ROOT,
          "start_key",
          "above end_key",
          "it must be the lower limit, even in a descending list");
    }
    PageChecks.page(checks, request.getPage().toBuilder().clearToken().build());
    String token = request.getPage().getToken();
    if (!token.isEmpty() && DocumentReads.lastKey(request).isEmpty()) {
      checks.fail(
          Path.ROOT.in("page"),
          "token",
          Checks.shown(token),
          "it must be the next_page_token of a list with the same range and direction");
    }
  }

  public static void writes(Checks checks, String field, List<DocumentWrite> writes) {
    Set<String> seen = new HashSet<>();
    for (int i = 0; i < writes.size() && !checks.failed(); i++) {
      DocumentWrite write = writes.get(i);
      Path item = Path.ROOT.in(field, i);
      write(checks, item, write);
      if (!seen.add(write.getKey())) {
        checks.fail(item, "key", Checks.shown(write.getKey()), "each key may appear only once");
      }
    }
  }

  private static void write(Checks checks, Path item, DocumentWrite write) {
    key(checks, item, "key", write.getKey());
    checks.contentMax(item, "value", write.getValue(), VALUE_BYTES_MAX);
    checks.range(item, "expected_revision", write.getExpectedRevision(), 0, Long.MAX_VALUE);
    checks.range(item, "ttl_millis", write.getTtlMillis(), 0, TTL_MILLIS_MAX);
    if (!write.hasValue() && !write.getDelete() && !write.getCheckOnly()) {
      checks.fail(item, "value", "not given", "set one of value, delete and check_only");
    }
    if (!write.hasValue() && write.getTtlMillis() != 0) {
      checks.fail(item, "ttl_millis", "given", "it requires a value");
    }
    if (write.getCheckOnly() && !write.hasExpectedRevision()) {
      checks.fail(item, "expected_revision", "not given", "check_only requires it");
    }
  }

  public static void fence(Checks checks, TaskFence fence) {
    Path path = Path.ROOT.in("task_fence");
    CommonChecks.taskId(checks, path, fence.getTaskId());
    checks.range(path, "fence", fence.getFence(), 1, Long.MAX_VALUE);
  }

  private static void key(Checks checks, Path path, String name, String key) {
    if (key.isEmpty()) {
      checks.fail(path, name, "empty", "it must have 1 to " + KEY_BYTES_MAX + " bytes");
    }
    checks.textMax(path, name, key, KEY_BYTES_MAX);
  }
}
