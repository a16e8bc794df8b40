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

  private Endpoint(ServerMethodDefinition<Message, Message> definition) {
    method = definition.getMethodDescriptor();
    handler = definition.getServerCallHandler();
    description =
        ((ProtoMethodDescriptorSupplier) method.getSchemaDescriptor()).getMethodDescriptor();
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
    return Optional.ofNullable(description.getInputType().findFieldByName("call"))
        .filter(field -> field.getMessageType().equals(Call.getDescriptor()));
  }

  /** Changes nothing, whoever asks and however often. */
  public boolean onlyReads() {
    String verb = description.getName().split("(?<=[a-z])(?=[A-Z])", 2)[0];
    return READING.contains(verb) && numbers().isEmpty();
  }

  /** Whether the request waits to be handed tasks, messages or a turn to recover. */
  boolean waitsForWork(Message request) {
    FieldDescriptor wait = description.getInputType().findFieldByName("wait_millis");
    return !asksOnce() || (wait != null && request.hasField(wait) && !onlyReads());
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
