package io.caxton.jepsen.released;

import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Message;
import io.caxton.jepsen.client.RawCall;
import io.caxton.v1.AccessGrpc;
import io.caxton.v1.AgentsGrpc;
import io.caxton.v1.BudgetsGrpc;
import io.caxton.v1.CheckpointsGrpc;
import io.caxton.v1.CommitsGrpc;
import io.caxton.v1.ConversationsGrpc;
import io.caxton.v1.DocumentsGrpc;
import io.caxton.v1.GroupsGrpc;
import io.caxton.v1.JournalsGrpc;
import io.caxton.v1.QuestionsGrpc;
import io.caxton.v1.QuotasGrpc;
import io.caxton.v1.RecoveriesGrpc;
import io.caxton.v1.RoutesGrpc;
import io.caxton.v1.RunsGrpc;
import io.caxton.v1.SagasGrpc;
import io.caxton.v1.SchedulesGrpc;
import io.caxton.v1.SessionsGrpc;
import io.caxton.v1.TasksGrpc;
import io.caxton.v1.ValuesGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.ReflectableMarshaller;
import io.grpc.ServiceDescriptor;
import io.grpc.protobuf.ProtoFileDescriptorSupplier;
import io.grpc.stub.ClientCalls;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** All calls for clients, found by what they are asked with. */
final class Api {
  private static final long DEADLINE_SECONDS = 60;

  private static final List<ServiceDescriptor> SERVICES =
      List.of(
          SessionsGrpc.getServiceDescriptor(),
          AgentsGrpc.getServiceDescriptor(),
          RoutesGrpc.getServiceDescriptor(),
          TasksGrpc.getServiceDescriptor(),
          SagasGrpc.getServiceDescriptor(),
          SchedulesGrpc.getServiceDescriptor(),
          ConversationsGrpc.getServiceDescriptor(),
          JournalsGrpc.getServiceDescriptor(),
          CheckpointsGrpc.getServiceDescriptor(),
          RecoveriesGrpc.getServiceDescriptor(),
          CommitsGrpc.getServiceDescriptor(),
          RunsGrpc.getServiceDescriptor(),
          QuestionsGrpc.getServiceDescriptor(),
          GroupsGrpc.getServiceDescriptor(),
          BudgetsGrpc.getServiceDescriptor(),
          AccessGrpc.getServiceDescriptor(),
          QuotasGrpc.getServiceDescriptor(),
          DocumentsGrpc.getServiceDescriptor(),
          ValuesGrpc.getServiceDescriptor());

  private static final Map<Class<?>, MethodDescriptor<?, ?>> METHODS = new LinkedHashMap<>();

  static {
    for (ServiceDescriptor service : SERVICES) {
      for (MethodDescriptor<?, ?> method : service.getMethods()) {
        var marshaller = (ReflectableMarshaller<?>) method.getRequestMarshaller();
        METHODS.put(marshaller.getMessageClass(), method);
      }
    }
  }

  private Api() {}

  /** What defines them. */
  static FileDescriptorSet files() {
    return ReleasedAnswers.api(
        METHODS.values().stream()
            .map(method -> (ProtoFileDescriptorSupplier) method.getSchemaDescriptor())
            .map(ProtoFileDescriptorSupplier::getFileDescriptor)
            .toList());
  }

  @SuppressWarnings("unchecked") // the method was found by the request's class
  static RawCall<Message, Message> call(Message request) {
    return new RawCall<>(
        (MethodDescriptor<Message, Message>) METHODS.get(request.getClass()), request);
  }

  /** One answer, or those of a stream until it ends. */
  static <Q, R> List<R> ask(Channel channel, MethodDescriptor<Q, R> method, Q request) {
    CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS);
    List<R> answers = new ArrayList<>();
    ClientCalls.blockingServerStreamingCall(channel, method, options, request)
        .forEachRemaining(answers::add);
    return answers;
  }
}
