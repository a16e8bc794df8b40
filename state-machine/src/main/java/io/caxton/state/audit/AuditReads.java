package io.caxton.state.audit;

import com.google.protobuf.Descriptors.MethodDescriptor;
import io.caxton.state.check.Checks;
import io.caxton.state.check.PageChecks;
import io.caxton.state.check.Path;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.fleet.Fleets;
import io.caxton.state.frame.Audit;
import io.caxton.state.frame.CommandKind;
import io.caxton.state.index.AuditKeys;
import io.caxton.state.table.IndexKey;
import io.caxton.state.view.State;
import io.caxton.v1.AuditEntry;
import io.caxton.v1.Command.RequestCase;
import io.caxton.v1.GetNodeRequest;
import io.caxton.v1.ListAuditEntriesRequest;
import io.caxton.v1.ListAuditEntriesResponse;
import io.caxton.v1.Refusal;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Reads the audit log from a frozen state. A page token is the position of the last entry examined.
 */
public final class AuditReads {
  private static final int DEFAULT_PAGE_SIZE = 100;

  /** Limits the work of a page whose filter few entries meet. */
  private static final int EXAMINED_ROWS_MAX = 10_000;

  private AuditReads() {}

  public static void check(Checks checks, ListAuditEntriesRequest request) {
    PageChecks.reading(checks, request.getFleet(), request.getRead());
    PageChecks.page(checks, request.getPage());
    PageChecks.position(checks, Path.ROOT, "since_wall_millis", request.getSinceWallMillis());
    PageChecks.position(checks, Path.ROOT, "until_wall_millis", request.getUntilWallMillis());
    PageChecks.position(checks, Path.ROOT, "after_position", request.getAfterPosition());
    checks.textMax(Path.ROOT, "identity", request.getIdentity(), 1_024);
    checks.textMax(Path.ROOT, "target", request.getTarget(), 1_024);
    String token = request.getPage().getToken();
    if (!token.matches("[0-9]{0,18}")) {
      checks.fail(
          Path.ROOT.in("page"),
          "token",
          Checks.shown(token),
          "it must be the next_page_token of the previous page");
    }
  }

  /** Rejects a filter for an action that neither a command nor a cluster operation records. */
  public static Optional<Refusal> checkAction(String action, List<CommandKind<?, ?>> commands) {
    Stream<String> actions =
        Stream.concat(
            commands.stream()
                .filter(
                    kind ->
                        !kind.audit().equals(Audit.NONE) && kind.name() != RequestCase.RECORD_AUDIT)
                .map(AuditEntries::action),
            GetNodeRequest.getDescriptor()
                .getFile()
                .findServiceByName("Cluster")
                .getMethods()
                .stream()
                .map(MethodDescriptor::getName));
    Checks checks = new Checks();
    if (!action.isEmpty() && actions.noneMatch(action::equalsIgnoreCase)) {
      checks.fail(
          Path.ROOT,
          "action",
          Checks.shown(action),
          "it must name an audited call, such as AnswerQuestion, PurgeQueue or RevokeToken");
    }
    return checks.refusal();
  }

  /** The page ends when {@code fits} rejects an entry, which it must not do for the first. */
  public static ListAuditEntriesResponse.Builder list(
      State state, ListAuditEntriesRequest request, Predicate<AuditEntry> fits) {
    int size = request.getPage().getSize() == 0 ? DEFAULT_PAGE_SIZE : request.getPage().getSize();
    ListAuditEntriesResponse.Builder page =
        ListAuditEntriesResponse.newBuilder().setRecording(state.header().getAccessEnabled());
    Iterator<AuditEntry> rows = remaining(state, request).iterator();
    long last = 0;
    for (int examined = 0; rows.hasNext(); examined++) {
      AuditEntry entry = rows.next();
      boolean matches = matches(entry, request);
      if (examined == EXAMINED_ROWS_MAX
          || page.getEntriesCount() == size
          || (matches && !fits.test(entry))) {
        return page.setNextPageToken(Long.toString(last));
      }
      if (matches) {
        page.addEntries(entry);
      }
      last = entry.getPosition();
    }
    return page;
  }

  private static Stream<AuditEntry> remaining(State state, ListAuditEntriesRequest request) {
    long after = request.getAfterPosition();
    long before = Long.MAX_VALUE;
    String token = request.getPage().getToken();
    if (!token.isEmpty() && request.getOldestFirst()) {
      after = Math.max(after, Long.parseLong(token));
    } else if (!token.isEmpty()) {
      before = Long.parseLong(token);
    }
    return after >= before
        ? Stream.empty()
        : state
            .fleet(Fleets.CLUSTER)
            .table(FleetTable.AUDIT)
            .scan(
                index(request).build(),
                index(request).number(after + 1).build(),
                index(request).number(before).build(),
                !request.getOldestFirst());
  }

  private static IndexKey index(ListAuditEntriesRequest request) {
    if (!request.getAllFleets()) {
      return AuditKeys.inFleet(Fleets.nameOf(request.getFleet()));
    }
    return request.getIdentity().isEmpty()
        ? AuditKeys.all()
        : AuditKeys.byIdentity(request.getIdentity());
  }

  private static boolean matches(AuditEntry entry, ListAuditEntriesRequest request) {
    return (request.getIdentity().isEmpty() || request.getIdentity().equals(entry.getIdentity()))
        && (request.getAction().isEmpty()
            || request.getAction().equalsIgnoreCase(entry.getAction()))
        && (request.getTarget().isEmpty() || hasTarget(entry, request.getTarget()))
        && entry.getWallMillis() >= request.getSinceWallMillis()
        && (request.getUntilWallMillis() == 0
            || entry.getWallMillis() < request.getUntilWallMillis());
  }

  /** Also finds a task in a batch, and the answers to a task's questions. */
  private static boolean hasTarget(AuditEntry entry, String target) {
    return entry.getTarget().equals(target)
        || entry.getDetailsList().stream()
            .filter(
                detail -> detail.getKey().equals("targets") || detail.getKey().equals("subject"))
            .anyMatch(detail -> List.of(detail.getValue().split(",", -1)).contains(target));
  }
}
