package io.caxton.server.http.call;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.caxton.v1.Applied;
import io.caxton.v1.Call;
import io.caxton.v1.ClusterGrpc;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import java.util.Optional;
import java.util.Set;

/** One call of the protocol: what it is named and takes, and the service that answers it. */
public final class Endpoint {
  private static final Set<String> READING =
      Set.of(
          "Get", "List", "Count", "Explain", "Await", "Read", "Load", "Watch", "Resolve",
          "Preview");

  private final MethodDescriptor<Message, Message> method;
  private final ServerCallHandler<Message, Message> handler;
  private final Descriptors.MethodDescriptor description;
  private final Optional<FieldDescriptor> numbers;
  private final boolean onlyReads;

  /** Null if the call cannot wait. */
  private final FieldDescriptor wait;

  private Endpoint(ServerMethodDefinition<Message, Message> definition) {
    method = definition.getMethodDescriptor();
    handler = definition.getServerCallHandler();
    description =
        ((ProtoMethodDescriptorSupplier) method.getSchemaDescriptor()).getMethodDescriptor();
    numbers =
        Optional.ofNullable(description.getInputType().findFieldByName("call"))
            .filter(field -> field.getMessageType().equals(Call.getDescriptor()));
    onlyReads = READING.contains(Endpoints.verb(description)) && numbers.isEmpty();
    wait = description.getInputType().findFieldByName("wait_millis");
  }

  @SuppressWarnings("unchecked") // Every message of the protocol is a Message.
  public static Endpoint of(ServerMethodDefinition<?, ?> definition) {
    return new Endpoint((ServerMethodDefinition<Message, Message>) definition);
  }

  MethodDescriptor<Message, Message> method() {
    return method;
  }

  ServerCallHandler<Message, Message> handler() {
    return handler;
  }

  public Descriptors.MethodDescriptor description() {
    return description;
  }

  public Message.Builder newRequest() {
    return ((PrototypeMarshaller<Message>) method.getRequestMarshaller())
        .getMessagePrototype()
        .newBuilderForType();
  }

  /** Reads a stored response, and marks it as replayed if its type can say so. */
  Message replay(ByteString stored) {
    Message.Builder response = method.parseResponse(stored.newInput()).toBuilder();
    FieldDescriptor field = description.getOutputType().findFieldByName("applied");
    if (field != null && response.getField(field) instanceof Applied applied) {
      response.setField(field, applied.toBuilder().setReplayed(true).build());
    }
    return response.build();
  }

  /** The field by which a change that is sent again is known; empty if the call has none. */
  public Optional<FieldDescriptor> numbers() {
    return numbers;
  }

  /** Changes nothing, whoever asks and however often. */
  public boolean onlyReads() {
    return onlyReads;
  }

  /** Whether the request waits to be handed tasks, messages or a turn to recover. */
  boolean waitsForWork(Message request) {

    return !asksOnce() || (wait != null && request.hasField(wait) && !onlyReads());
  }

  Message withoutWait(Message request) {
    return wait == null ? request : request.toBuilder().clearField(wait).build();
  }

  boolean isForOperators() {
    return ClusterGrpc.SERVICE_NAME.equals(method.getServiceName());
  }

  public boolean answersOnce() {
    return method.getType() == MethodType.UNARY;
  }

  public boolean asksOnce() {
    return method.getType().clientSendsOneMessage();
  }
}
