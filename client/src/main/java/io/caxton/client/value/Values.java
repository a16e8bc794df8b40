package io.caxton.client.value;

import io.caxton.client.call.Calls;
import io.caxton.client.writer.Writer;
import io.caxton.v1.DeclareValueRequest;
import io.caxton.v1.DeclareValueResponse;
import io.caxton.v1.DeleteValueRequest;
import io.caxton.v1.DeleteValueResponse;
import io.caxton.v1.FieldChange;
import io.caxton.v1.FieldRule;
import io.caxton.v1.GetValueRequest;
import io.caxton.v1.GetValueResponse;
import io.caxton.v1.ListValuesRequest;
import io.caxton.v1.ListValuesResponse;
import io.caxton.v1.Page;
import io.caxton.v1.ReadOptions;
import io.caxton.v1.SharedUpdate;
import io.caxton.v1.UpdateValuesRequest;
import io.caxton.v1.UpdateValuesResponse;
import io.caxton.v1.ValuesGrpc;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** The shared values of one fleet. {@link Fields} makes their rules and changes. */
public final class Values {
  private static final int PAGE_SIZE = 1_000;

  private final Calls calls;
  private final String fleet;
  private final boolean allowsApart;
  private final Writer writer;
  private final AtomicLong position;

  /** For the library itself. */
  public Values(Calls calls, String fleet) {
    this(calls, fleet, false, new Writer(), new AtomicLong());
  }

  private Values(
      Calls calls, String fleet, boolean allowsApart, Writer writer, AtomicLong position) {
    this.calls = calls;
    this.fleet = fleet;
    this.allowsApart = allowsApart;
    this.writer = writer;
    this.position = position;
  }

  /**
   * The same values. While no leader is found, a node that is apart takes the updates and answers
   * {@link #get}; the answers say so. The majority sees such an update when it is merged, and until
   * then a later one that goes to the majority has not seen it.
   */
  public Values orApart() {
    return new Values(calls, fleet, true, writer, position);
  }

  /**
   * Makes the value or adds fields to it; the same again changes nothing. It needs the majority.
   */
  public CompletableFuture<DeclareValueResponse> declare(String name, FieldRule... fields) {
    return declare(
        DeclareValueRequest.newBuilder().setName(name).addAllFields(List.of(fields)).build());
  }

  /** Sets call and fleet. */
  public CompletableFuture<DeclareValueResponse> declare(DeclareValueRequest request) {
    return calls.mutate(
        ValuesGrpc.getDeclareValueMethod(),
        call -> request.toBuilder().setCall(call).setFleet(fleet).build(),
        0);
  }

  public CompletableFuture<UpdateValuesResponse> update(String name, FieldChange... changes) {
    return update(List.of(Fields.update(name, changes)));
  }

  /** Up to 1 000 changes, all or none, and once at whatever nodes the call is tried. */
  public CompletableFuture<UpdateValuesResponse> update(List<SharedUpdate> updates) {
    Writer.Name name = writer.next();
    UpdateValuesRequest request =
        UpdateValuesRequest.newBuilder()
            .setFleet(fleet)
            .addAllUpdates(updates)
            .setWriter(name.writer())
            .setNumber(name.number())
            .setAllowApart(allowsApart)
            .build();
    CompletableFuture<UpdateValuesResponse> answer =
        calls.write(ValuesGrpc.getUpdateValuesMethod(), request, allowsApart);
    answer.whenComplete(
        (done, failure) -> {
          if (failure == null) {
            heard(done.getApplied().getPosition());
          } else {
            writer.failed();
          }
        });
    return answer;
  }

  /** All of it, as it was at one position. */
  public CompletableFuture<Content> get(String name) {
    return get(name, ReadOptions.getDefaultInstance());
  }

  public CompletableFuture<Content> get(String name, ReadOptions read) {
    GetValueRequest request =
        GetValueRequest.newBuilder()
            .setFleet(fleet)
            .setName(name)
            .setRead(read)
            .setAllowApart(allowsApart)
            .setPage(Page.newBuilder().setSize(PAGE_SIZE))
            .build();
    CompletableFuture<Content> whole = new CompletableFuture<>();
    readOn(request, GetValueResponse.newBuilder(), whole);
    return whole;
  }

  private void readOn(
      GetValueRequest request, GetValueResponse.Builder all, CompletableFuture<Content> whole) {
    page(request)
        .whenComplete(
            (page, failure) -> {
              if (failure != null) {
                whole.completeExceptionally(failure);
                return;
              }
              all.mergeFrom(
                  page.hasValue()
                      ? page
                      : GetValueResponse.newBuilder().addAllEntries(page.getEntriesList()).build());
              if (page.getNextPageToken().isEmpty()) {
                heard(all.getInfo().getPosition());
                whole.complete(
                    new Content(
                        all.getValue(),
                        all.getEntriesList(),
                        all.getInfo(),
                        all.hasApart() ? Optional.of(all.getApart()) : Optional.empty()));
              } else {
                readOn(
                    request.toBuilder()
                        .setPage(request.getPage().toBuilder().setToken(page.getNextPageToken()))
                        .build(),
                    all,
                    whole);
              }
            });
  }

  private CompletableFuture<GetValueResponse> page(GetValueRequest request) {
    return allowsApart && request.getRead().getConsistency() == ReadOptions.Consistency.LINEARIZABLE
        ? calls.ask(calls.leaderOrApart(true), ValuesGrpc.getGetValueMethod(), request, 0)
        : calls.read(ValuesGrpc.getGetValueMethod(), request, request.getRead());
  }

  /** One page; sets the fleet. */
  public CompletableFuture<ListValuesResponse> list(ListValuesRequest request) {
    return calls.read(
        ValuesGrpc.getListValuesMethod(),
        request.toBuilder().setFleet(fleet).build(),
        request.getRead());
  }

  public CompletableFuture<DeleteValueResponse> delete(String name) {
    return calls.mutate(
        ValuesGrpc.getDeleteValueMethod(),
        call -> DeleteValueRequest.newBuilder().setCall(call).setFleet(fleet).setName(name).build(),
        0);
  }

  private void heard(long at) {
    position.accumulateAndGet(at, Math::max);
  }

  /** The newest position of which an answer told. */
  public long position() {
    return position.get();
  }
}
