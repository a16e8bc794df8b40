package io.caxton.server.http.call;

import com.google.protobuf.Message;
import io.caxton.server.access.Principal;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Of a call that a service of this node answers. */
final class LocalAnswers extends Answers {
  private static final Logger LOG = LoggerFactory.getLogger(LocalAnswers.class);

  /** A service that streams goes on while fewer wait to be read. */
  private static final int WAITING_MAX = 4;

  private final Attributes caller;

  /** A service hears of one thing after the other. */
  private final ReentrantLock turn = new ReentrantLock();

  private final Incoming call = new Incoming();
  private ServerCall.Listener<Message> service = new ServerCall.Listener<>() {};
  private boolean over;
  private volatile boolean cancelled;

  private LocalAnswers(Endpoint endpoint, Caller caller) {
    super(endpoint);
    Attributes.Builder attributes = Attributes.newBuilder().set(Principal.KEY, caller.principal());
    caller.tls().ifPresent(tls -> attributes.set(Grpc.TRANSPORT_ATTR_SSL_SESSION, tls));
    this.caller = attributes.build();
  }

  static Answers to(Endpoint endpoint, Message request, Caller caller) {
    LocalAnswers answers = new LocalAnswers(endpoint, caller);
    answers.inTurn(
        () -> {
          answers.service = endpoint.handler().startCall(answers.call, new Metadata());
          answers.service.onReady();
          answers.service.onMessage(request);
          if (endpoint.asksOnce()) {
            answers.service.onHalfClose();
          }
        });
    return answers;
  }

  private void inTurn(Runnable news) {
    turn.lock();
    try {
      if (!over) {
        news.run();
      }
    } catch (RuntimeException e) {
      LOG.error("a request failed with an internal server error", e);
      over = true;
      end(Status.INTERNAL, new Metadata());
    } finally {
      turn.unlock();
    }
  }

  @Override
  void taken() {
    if (waiting() == WAITING_MAX - 1) {
      inTurn(() -> service.onReady());
    }
  }

  @Override
  void finished() {
    inTurn(
        () -> {
          over = true;
          service.onComplete();
        });
  }

  @Override
  void cancel() {
    cancelled = true;
    inTurn(
        () -> {
          over = true;
          service.onCancel();
        });
  }

  /** What the service sees of it. */
  private final class Incoming extends ServerCall<Message, Message> {
    @Override
    public void request(int messages) {
      // There is one, and it comes anyway.
    }

    @Override
    public void sendHeaders(Metadata headers) {
      // None of them is for the caller.
    }

    @Override
    public void sendMessage(Message answer) {
      add(answer);
    }

    @Override
    public boolean isReady() {
      return !cancelled && waiting() < WAITING_MAX;
    }

    @Override
    public void close(Status status, Metadata trailers) {
      end(status, trailers);
    }

    @Override
    public boolean isCancelled() {
      return cancelled;
    }

    @Override
    public Attributes getAttributes() {
      return caller;
    }

    @Override
    public MethodDescriptor<Message, Message> getMethodDescriptor() {
      return endpoint.method();
    }
  }
}
