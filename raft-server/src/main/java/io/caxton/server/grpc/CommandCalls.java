package io.caxton.server.grpc;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.caxton.server.access.Principal;
import io.caxton.server.grpc.call.ReadCalls;
import io.caxton.server.grpc.call.Writes;
import io.caxton.v1.Command;
import io.caxton.v1.Command.RequestCase;
import io.caxton.v1.Reply;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.grpc.stub.ServerCalls;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * A service, and the calls of it that only propose a command: their requests and responses are
 * fields of {@link Command} and {@link Reply}, so they need no methods. Neither do the reads that
 * it has registered in {@link ReadCalls}.
 */
final class CommandCalls implements BindableService {
  /** More is to be done for these than to propose them, so their services have methods. */
  static final Set<RequestCase> SERVED =
      Set.of(
          RequestCase.SUBMIT_TASKS,
          RequestCase.ADVANCE_RUNS,
          RequestCase.CLAIM_TASKS,
          RequestCase.RECEIVE_MESSAGES,
          RequestCase.BEGIN_RECOVERY,
          RequestCase.RENEW_AGENTS,
          RequestCase.PUT_SCHEDULE,
          RequestCase.PUT_BUDGET,
          RequestCase.UPDATE_VALUES);

  private static final Map<Descriptor, FieldDescriptor> REQUESTS =
      Command.getDescriptor().getFields().stream()
          .filter(field -> field.getContainingOneof() != null)
          .collect(Collectors.toMap(FieldDescriptor::getMessageType, Function.identity()));

  private final BindableService service;
  private final Writes writes;
  private final ReadCalls reads;

  CommandCalls(BindableService service, Writes writes, ReadCalls reads) {
    this.service = service;
    this.writes = writes;
    this.reads = reads;
  }

  @Override
  public ServerServiceDefinition bindService() {
    ServerServiceDefinition own = service.bindService();
    ServerServiceDefinition.Builder all =
        ServerServiceDefinition.builder(own.getServiceDescriptor());
    for (ServerMethodDefinition<?, ?> method : own.getMethods()) {
      all.addMethod(reads.handlerOf(method.getMethodDescriptor()).orElse(orProposing(method)));
    }
    return all.build();
  }

  private <Q, R> ServerMethodDefinition<Q, R> orProposing(ServerMethodDefinition<Q, R> method) {
    return command(method.getMethodDescriptor())
        .filter(request -> !SERVED.contains(RequestCase.forNumber(request.getNumber())))
        .map(request -> proposing(method, request))
        .orElse(method);
  }

  /** The field of a command that has this call's request; empty if the call is no command. */
  static Optional<FieldDescriptor> command(MethodDescriptor<?, ?> method) {
    return method.getSchemaDescriptor() instanceof ProtoMethodDescriptorSupplier schema
        ? Optional.ofNullable(REQUESTS.get(schema.getMethodDescriptor().getInputType()))
        : Optional.empty();
  }

  @SuppressWarnings("unchecked") // A reply has its command's number, and is the call's response.
  private <Q, R> ServerMethodDefinition<Q, R> proposing(
      ServerMethodDefinition<Q, R> method, FieldDescriptor request) {
    FieldDescriptor reply = Reply.getDescriptor().findFieldByNumber(request.getNumber());
    return method.withServerCallHandler(
        ServerCalls.asyncUnaryCall(
            (message, call) ->
                writes.answer(
                    call,
                    Principal.command().setField(request, message).build(),
                    result -> (R) result.reply().getField(reply))));
  }
}
