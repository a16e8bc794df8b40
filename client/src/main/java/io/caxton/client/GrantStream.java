package io.caxton.client;

import io.caxton.client.call.Calls;
import io.caxton.client.stream.CreditStream;
import io.caxton.v1.OpenGrants;
import io.caxton.v1.StreamGrantsRequest;
import io.caxton.v1.StreamGrantsResponse;
import io.caxton.v1.TasksGrpc;

/** An open stream of grants; credit says how many more tasks the agent will take. */
public final class GrantStream implements AutoCloseable {
  private final CreditStream<StreamGrantsRequest, StreamGrantsResponse> stream;

  GrantStream(Calls calls, OpenGrants open, GrantListener listener) {
    stream =
        new CreditStream<>(
            calls,
            TasksGrpc.getStreamGrantsMethod(),
            StreamGrantsRequest.newBuilder().setOpen(open).build(),
            listener::onGrants,
            failure -> listener.onEnd(CaxtonException.of(failure)));
  }

  /** Takes so many more tasks. */
  public void credit(int tasks) {
    stream.send(StreamGrantsRequest.newBuilder().setCredit(tasks).build());
  }

  /** Takes back credit. Grants that are on their way still arrive. Requires feature level 12. */
  public void withdrawCredit(int tasks) {
    stream.send(StreamGrantsRequest.newBuilder().setWithdrawnCredit(tasks).build());
  }

  /** Ends the stream; the listener hears nothing more. Grants under way are delivered again. */
  @Override
  public void close() {
    stream.close();
  }
}
