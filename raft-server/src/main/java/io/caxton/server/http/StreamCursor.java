package io.caxton.server.http;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.caxton.server.error.RefusedException;
import io.caxton.server.http.call.Endpoint;
import io.caxton.v1.LoadCheckpointRequest;
import io.caxton.v1.LoadCheckpointResponse;
import io.caxton.v1.ReadEventsRequest;
import io.caxton.v1.ReadEventsResponse;
import io.caxton.v1.ReadHistoryResponse;
import io.caxton.v1.ReadPartsResponse;
import io.caxton.v1.WatchRequest;
import io.caxton.v1.WatchResponse;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;

/** Gives the events of one stream their ids, and resumes the stream after a Last-Event-ID. */
final class StreamCursor {
  static final String HEADER = "Last-Event-ID";

  private static final String POSITION = "from_position";
  private static final String SEQUENCE = "from_seq";
  private static final String OFFSET = "offset_bytes";
  private static final String NUMBER = "[0-9]{1,18}";

  private final Message request;
  private final boolean resumed;

  // How far a checkpoint has been sent. Its version is in the id, since a newer one may be saved.
  private long version;
  private long offset;

  StreamCursor(Endpoint endpoint, Message asked, Optional<String> lastId) {
    resumed = lastId.isPresent();
    request = lastId.map(id -> resume(endpoint, asked, id)).orElse(asked);
    offset = number(OFFSET);
  }

  /** The field that says where the stream starts; empty if the call cannot be resumed. */
  static Optional<FieldDescriptor> start(Endpoint endpoint) {
    return endpoint.description().getInputType().getFields().stream()
        .filter(
            field ->
                !endpoint.answersOnce()
                    && Set.of(POSITION, SEQUENCE, OFFSET).contains(field.getName()))
        .findFirst();
  }

  private static Message resume(Endpoint endpoint, Message request, String id) {
    FieldDescriptor start =
        start(endpoint)
            .orElseThrow(
                () ->
                    RefusedException.invalid(
                        HEADER, "this call cannot be resumed: leave the header out"));
    if (!id.matches(request instanceof LoadCheckpointRequest ? NUMBER + ":" + NUMBER : NUMBER)) {
      throw RefusedException.invalid(
          HEADER, "is \"" + id + "\"; it must be the id of an event of this stream");
    }
    if (request instanceof LoadCheckpointRequest load) {
      String[] parts = id.split(":", 2);
      return load.toBuilder()
          .setVersion(Long.parseLong(parts[0]))
          .setOffsetBytes(Long.parseLong(parts[1]))
          .build();
    }
    long last = Long.parseLong(id);
    if (start.getName().equals(POSITION)) {
      return request.toBuilder().setField(start, last).build();
    }
    return last == 0 ? request : request.toBuilder().setField(start, last + 1).build();
  }

  /** The request for what the client has not received yet. */
  Message request() {
    return request;
  }

  /** Whether the client has reconnected to a stream that can end. */
  boolean mayBeExhausted() {
    return resumed && !(request instanceof WatchRequest);
  }

  /** Whether the client has already received the last item that it asked for. */
  boolean isPastEnd() {
    return resumed && number("to_seq") > 0 && number(SEQUENCE) > number("to_seq");
  }

  /** Whether the first response shows that a resumed stream has ended with nothing left. */
  boolean isExhausted(Message first) {
    return resumed
        && switch (first) {
          case ReadEventsResponse page ->
              page.getEventsCount() == 0 && !((ReadEventsRequest) request).getFollow();
          case ReadHistoryResponse page -> page.getMessagesCount() == 0;
          case ReadPartsResponse page -> page.getPartsCount() == 0 && page.getEnded();
          case LoadCheckpointResponse piece -> piece.getData().isEmpty();
          default -> false;
        };
  }

  /** The id of the next event; empty if the event does not advance the stream. */
  Optional<String> advance(Message response) {
    return switch (response) {
      case WatchResponse changes -> Optional.of(Long.toString(changes.getPosition()));
      case ReadEventsResponse page -> last(page.getEventsList(), item -> item.getSeq());
      case ReadHistoryResponse page -> last(page.getMessagesList(), item -> item.getSeq());
      case ReadPartsResponse page -> last(page.getPartsList(), item -> item.getSeq());
      case LoadCheckpointResponse piece -> {
        version = Math.max(version, piece.getCheckpoint().getVersion());
        offset += piece.getData().size();
        yield Optional.of(version + ":" + offset);
      }
      default -> Optional.empty();
    };
  }

  /** The id for a stream that begins without items, so that its reconnect is recognized too. */
  Optional<String> initialId() {
    return Optional.ofNullable(request.getDescriptorForType().findFieldByName(SEQUENCE))
        .map(field -> Long.toString(Math.max(0, number(SEQUENCE) - 1)));
  }

  private static <T> Optional<String> last(List<T> items, ToLongFunction<T> sequence) {
    return items.isEmpty()
        ? Optional.empty()
        : Optional.of(Long.toString(sequence.applyAsLong(items.getLast())));
  }

  private long number(String name) {
    FieldDescriptor field = request.getDescriptorForType().findFieldByName(name);
    return field != null && request.getField(field) instanceof Long value ? value : 0;
  }
}
