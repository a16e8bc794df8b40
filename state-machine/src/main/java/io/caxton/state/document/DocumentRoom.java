package io.caxton.state.document;

import static io.caxton.state.frame.CommandKind.ordinary;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.frame.Audit;
import io.caxton.state.frame.CommandKind;
import io.caxton.state.frame.Demand;
import io.caxton.state.frame.Footprint;
import io.caxton.state.frame.Room;
import io.caxton.state.quota.Demands;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.v1.Command;
import io.caxton.v1.DocumentWrite;
import io.caxton.v1.PurgeDocumentsRequest;
import io.caxton.v1.PurgeDocumentsResponse;
import io.caxton.v1.Refusal;
import io.caxton.v1.Reply;
import io.caxton.v1.WriteDocumentsRequest;
import io.caxton.v1.WriteDocumentsResponse;
import java.util.List;
import java.util.Optional;

/** The commands and the expiry of documents. */
public final class DocumentRoom implements Room {
  public static final List<CommandKind<DocumentRoom, ?>> COMMANDS =
      List.of(
          ordinary(Command::getWriteDocuments, WriteDocumentsRequest::getCall)
              .policy(DocumentRoom::footprint, Demands::of, Audit.NONE)
              .with(DocumentChecks::check, room -> room::write),
          ordinary(Command::getPurgeDocuments, PurgeDocumentsRequest::getCall)
              .policy(
                  Footprint.BY_PRIORITY, Demand::exempt, Audit.of("prefix", "all", "reply.deleted"))
              .with(DocumentChecks::check, room -> room::purge));

  /** Records the prefixes that a running task owns. */
  public interface Owners {
    Optional<Refusal> claim(Fleet fleet, String taskId, List<String> prefixes);
  }

  private final Replica replica;
  private final DocumentStore documents;
  private final Owners owners;

  public DocumentRoom(Replica replica, DocumentStore documents, Owners owners) {
    this.replica = replica;
    this.documents = documents;
    this.owners = owners;
  }

  private Reply write(WriteDocumentsRequest request) {
    return replica.inFleet(
        request.getFleet(),
        fleet ->
            documents
                .check(fleet, request.getTaskFence(), "writes", request.getWritesList())
                .or(
                    () ->
                        owners.claim(
                            fleet,
                            request.getTaskFence().getTaskId(),
                            request.getOwnedPrefixesList()))
                .map(Refusals::reply)
                .orElseGet(() -> apply(fleet, request)));
  }

  private Reply apply(Fleet fleet, WriteDocumentsRequest request) {
    int deleted = documents.apply(fleet, request.getWritesList());
    return Reply.newBuilder()
        .setWriteDocuments(
            WriteDocumentsResponse.newBuilder()
                .setApplied(replica.applied())
                .setRevision(replica.progress().position())
                .setDeleted(deleted))
        .build();
  }

  private Reply purge(PurgeDocumentsRequest request) {
    Fleet fleet = replica.fleets().get(request.getFleet());
    PurgeDocumentsResponse.Builder response =
        fleet == null
            ? PurgeDocumentsResponse.newBuilder()
            : documents.purge(fleet, request.getPrefix());
    return Reply.newBuilder().setPurgeDocuments(response.setApplied(replica.applied())).build();
  }

  @Override
  public void rebuild(Fleet fleet) {
    documents.rebuild(fleet);
  }

  @Override
  public boolean sweepFirst() {
    return documents.sweepFirst();
  }

  private static Footprint footprint(WriteDocumentsRequest request) {
    return request.getWritesList().stream().anyMatch(DocumentWrite::hasValue)
        ? Footprint.BODIES
        : Footprint.BY_PRIORITY;
  }
}
