package io.caxton.server.http.call;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.concurrent.TimeUnit;

/** Of a call that another node answers. */
final class RemoteAnswers extends Answers {
  private final ClientCall<Message, Message> call;

  private RemoteAnswers(Endpoint endpoint, ClientCall<Message, Message> call) {
    super(endpoint);
    this.call = call;
  }

  /**
   * @param waitMillisMax of a call that is answered once
   */
  static Answers to(
      Endpoint endpoint, Message request, Caller caller, Channel node, long waitMillisMax) {
    CallOptions options =
        endpoint.answersOnce()
            ? CallOptions.DEFAULT.withDeadlineAfter(waitMillisMax, TimeUnit.MILLISECONDS)
            : CallOptions.DEFAULT;
    RemoteAnswers answers = new RemoteAnswers(endpoint, node.newCall(endpoint.method(), options));
    answers.begin(request, caller.principal().forwardingHeaders());
    return answers;
  }

  private void begin(Message request, Metadata headers) {
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(Message answer) {
            add(answer);
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            end(status, trailers);
          }
        },
        headers);
    // The second one lets a call that is answered once end.
    call.request(2);
    call.sendMessage(request);
    if (endpoint.asksOnce()) {
      call.halfClose();
    }
  }

  @Override
  void taken() {
    call.request(1);
  }

  @Override
  void finished() {
    // Nothing is held for it here.
  }

  @Override
  void cancel() {
    call.cancel("the HTTP request has ended", null);
  }
}
