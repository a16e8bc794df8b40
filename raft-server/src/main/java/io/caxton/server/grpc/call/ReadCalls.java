package io.caxton.server.grpc.call;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.caxton.server.read.PinnedLists;
import io.caxton.state.table.Keyed;
import io.caxton.state.view.State;
import io.caxton.v1.Page;
import io.caxton.v1.ReadInfo;
import io.caxton.v1.ReadOptions;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.stub.ServerCalls;
import java.io.InputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * The reads that are a function of the state and the request, so they need no service method. The
 * fields {@code read}, {@code page}, {@code info} and {@code next_page_token} are handled here.
 */
public final class ReadCalls {
  private final Reads reads;
  private final Map<MethodDescriptor<?, ?>, ServerMethodDefinition<?, ?>> handlers =
      new HashMap<>();

  /** A {@link Scan} that depends on the request. */
  @FunctionalInterface
  public interface Rows<Q, T> {
    Stream<Keyed<T>> after(State state, Q request, ByteString key);
  }

  public ReadCalls(Reads reads) {
    this.reads = reads;
  }

  public Optional<ServerMethodDefinition<?, ?>> handlerOf(MethodDescriptor<?, ?> method) {
    return Optional.ofNullable(handlers.get(method));
  }

  /** Registers a read of a few rows. */
  public <Q extends Message, R> void lookUp(
      MethodDescriptor<Q, R> method, BiFunction<State, Q, Message.Builder> read) {
    Fields<R> fields = new Fields<>(method);
    add(
        method,
        (request, call) ->
            reads.answer(
                call,
                request,
                fields.options(request),
                (state, info) -> fields.response(read.apply(state, request), info)));
  }

  /** Registers a read that may go through a whole fleet. */
  public <Q extends Message, R> void scan(
      MethodDescriptor<Q, R> method, BiFunction<State, Q, Message.Builder> read) {
    Fields<R> fields = new Fields<>(method);
    add(
        method,
        (request, call) ->
            reads.answerScan(
                call,
                request,
                fields.options(request),
                (state, info) -> fields.response(read.apply(state, request), info)));
  }

  /**
   * Registers a paged list that is computed as a whole. Its items fill the response's repeated
   * field.
   */
  public <Q extends Message, R, T extends Message> void list(
      MethodDescriptor<Q, R> method, BiFunction<State, Q, List<T>> list) {
    Fields<R> fields = new Fields<>(method);
    add(
        method,
        (request, call) ->
            reads.answerPage(
                call,
                request,
                fields.query(request),
                fields.page(request),
                fields.options(request),
                state -> list.apply(state, request),
                fields::pageResponse));
  }

  /** As {@link #list}, for an on-disk table that is read one page at a time. */
  public <Q extends Message, R, T extends Message> void table(
      MethodDescriptor<Q, R> method, Rows<Q, T> rows) {
    Fields<R> fields = new Fields<>(method);
    add(
        method,
        (request, call) ->
            reads.<T, R>answerStream(
                call,
                request,
                fields.query(request),
                fields.page(request),
                fields.options(request),
                (state, key) -> rows.after(state, request, key),
                fields::pageResponse));
  }

  private <Q, R> void add(MethodDescriptor<Q, R> method, ServerCalls.UnaryMethod<Q, R> handler) {
    handlers.put(
        method, ServerMethodDefinition.create(method, ServerCalls.asyncUnaryCall(handler)));
  }

  /**
   * The common fields of one call, resolved at start-up. Those for paging are null if it has none.
   */
  private static final class Fields<R> {
    private final Message empty;
    private final FieldDescriptor read;
    private final FieldDescriptor page;
    private final FieldDescriptor info;
    private final FieldDescriptor items;
    private final FieldDescriptor token;

    Fields(MethodDescriptor<? extends Message, R> method) {
      empty = (Message) method.parseResponse(InputStream.nullInputStream());
      Descriptor request =
          method.parseRequest(InputStream.nullInputStream()).getDescriptorForType();
      Descriptor response = empty.getDescriptorForType();
      read = request.findFieldByName("read");
      page = request.findFieldByName("page");
      info = response.findFieldByName("info");
      items =
          response.getFields().stream()
              .filter(FieldDescriptor::isRepeated)
              .findFirst()
              .orElse(null);
      token = response.findFieldByName("next_page_token");
    }

    ReadOptions options(Message request) {
      return (ReadOptions) request.getField(read);
    }

    Page page(Message request) {
      return (Page) request.getField(page);
    }

    Message query(Message request) {
      return request.toBuilder().clearField(page).clearField(read).build();
    }

    R pageResponse(PinnedLists.Slice<?> slice) {
      return response(
          empty.toBuilder().setField(items, slice.items()).setField(token, slice.nextToken()),
          slice.info());
    }

    @SuppressWarnings("unchecked") // setField rejects a builder of any other message.
    R response(Message.Builder response, ReadInfo value) {
      return (R) response.setField(info, value).build();
    }
  }
}
