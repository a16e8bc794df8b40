package io.caxton.state.frame;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.caxton.state.check.Checks;
import io.caxton.state.check.Path;
import io.caxton.state.fleet.FleetRows;
import io.caxton.v1.Call;
import io.caxton.v1.Command;
import io.caxton.v1.Command.RequestCase;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * One kind of command, declared by its noun: its request, its priority, its policy, its check and
 * its handler. A declaration that omits one of them does not compile.
 *
 * @param <R> the noun's room, which has what the handler uses
 * @param <Q> the request
 */
public final class CommandKind<R, Q extends Message> {
  /** The highest number that a command's field has. */
  public static final int NUMBER_MAX =
      Command.getDescriptor().getFields().stream()
          .mapToInt(FieldDescriptor::getNumber)
          .max()
          .orElseThrow();

  private final Request<Q> request;
  private final Policy<Q> policy;
  private final RequestPolicy rpc;
  private final BiConsumer<Checks, Q> check;
  private final Function<R, Handler<Q>> handler;

  private CommandKind(
      Policy<Q> policy, BiConsumer<Checks, Q> check, Function<R, Handler<Q>> handler) {
    this.request = policy.request();
    this.policy = policy;
    this.rpc = new RequestPolicy(requestType());
    this.check = check;
    this.handler = handler;
  }

  /** A client's command that ends or renews something: the last to be refused under load. */
  public static <Q extends Message> Request<Q> finishing(
      Function<Command, Q> in, Function<Q, Call> call) {
    return new Request<>(Priority.FINISHING, in, call, UnaryOperator.identity());
  }

  /** A client's command that neither brings work nor ends it. */
  public static <Q extends Message> Request<Q> ordinary(
      Function<Command, Q> in, Function<Q, Call> call) {
    return new Request<>(Priority.ORDINARY, in, call, UnaryOperator.identity());
  }

  /** A client's command that brings work: the first to be refused under load. */
  public static <Q extends Message> Request<Q> newWork(
      Function<Command, Q> in, Function<Q, Call> call) {
    return new Request<>(Priority.NEW_WORK, in, call, UnaryOperator.identity());
  }

  /** A command that may be applied again without harm, or that no client sends. */
  public static <Q extends Message> Request<Q> withoutCall(
      Priority priority, Function<Command, Q> in) {
    return new Request<>(
        priority,
        in,
        request -> Call.getDefaultInstance(),
        request -> {
          throw new IllegalArgumentException(
              "has no call: " + request.getDescriptorForType().getName());
        });
  }

  /** A command that only the leader itself proposes. */
  public static <R, Q extends Message> CommandKind<R, Q> internal(
      Function<Command, Q> in, Function<R, Handler<Q>> handler) {
    return internal(withoutCall(Priority.FINISHING, in), Audit.NONE, handler);
  }

  /** The same for a command that the leader proposes on behalf of a client. */
  public static <R, Q extends Message> CommandKind<R, Q> internal(
      Request<Q> proposed, Audit audit, Function<R, Handler<Q>> handler) {
    return proposed
        .policy(Footprint.BY_PRIORITY, Demand::exempt, audit)
        .with(
            (checks, request) ->
                checks.fail(Path.ROOT, "request", "internal", "clients cannot send this command"),
            handler);
  }

  /**
   * How the frame finds a request in its command.
   *
   * @param call gives the default instance for a request without one
   * @param compared what of a request is the same when it is sent again
   */
  public record Request<Q extends Message>(
      Priority priority,
      Function<Command, Q> in,
      Function<Q, Call> call,
      UnaryOperator<Q> compared) {

    /** For a request with fields that may differ when it is sent again. */
    public Request<Q> comparedAs(UnaryOperator<Q> same) {
      return new Request<>(priority, in, call, same);
    }

    public Policy<Q> policy(
        Footprint footprint, BiFunction<Q, FleetRows, Optional<Demand>> demand, Audit audit) {
      return policy(request -> footprint, demand, audit);
    }

    public Policy<Q> policy(
        Function<Q, Footprint> footprint,
        BiFunction<Q, FleetRows, Optional<Demand>> demand,
        Audit audit) {
      return new Policy<>(this, footprint, demand, audit);
    }
  }

  /** How admission control, quotas and the audit log treat a request. */
  public record Policy<Q extends Message>(
      Request<Q> request,
      Function<Q, Footprint> footprint,
      BiFunction<Q, FleetRows, Optional<Demand>> demand,
      Audit audit) {
    /**
     * @param check looks at the format alone, before the command is appended
     * @param handler made once for each replica
     */
    public <R> CommandKind<R, Q> with(
        BiConsumer<Checks, Q> check, Function<R, Handler<Q>> handler) {
      return new CommandKind<>(this, check, handler);
    }
  }

  /** The field of the command that has the request: no two have requests of the same type. */
  public RequestCase name() {
    Descriptor type = requestType();
    for (FieldDescriptor field : Command.getDescriptor().getFields()) {
      if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
          && field.getMessageType() == type) {
        return RequestCase.forNumber(field.getNumber());
      }
    }
    throw new IllegalStateException("no command has a " + type.getName());
  }

  public Message request(Command command) {
    return request.in().apply(command);
  }

  public Descriptor requestType() {
    return request(Command.getDefaultInstance()).getDescriptorForType();
  }

  public Optional<String> fleetOf(Message request) {
    return rpc.fleetOf(request);
  }

  public Footprint footprint(Command command) {
    return policy.footprint().apply(request.in().apply(command));
  }

  /** Empty if the request, which must be of this kind, is exempt from quotas. */
  @SuppressWarnings("unchecked")
  public Optional<Demand> demand(Message request, FleetRows fleet) {
    return policy.demand().apply((Q) request, fleet);
  }

  public Audit audit() {
    return policy.audit();
  }

  public Priority priority() {
    return request.priority();
  }

  /** Its session id is 0 if the command has none. */
  public Call call(Command command) {
    return request.call().apply(request.in().apply(command));
  }

  /** The command's request as it is compared with a repeated one; with its call. */
  public Message compared(Command command) {
    return request.compared().apply(request.in().apply(command));
  }

  public void check(Checks checks, Command command) {
    check.accept(checks, request.in().apply(command));
  }

  /** Applies commands of this kind to the replica of the room. */
  public Handler<Command> in(R room) {
    Handler<Q> bound = handler.apply(room);
    Function<Command, Q> in = request.in();
    return command -> bound.apply(in.apply(command));
  }
}
