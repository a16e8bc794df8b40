package io.caxton.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.caxton.server.grpc.apart.CommitsService;
import io.caxton.server.grpc.apart.ConflictsService;
import io.caxton.server.grpc.apart.ValuesService;
import io.caxton.v1.AccessGrpc;
import io.caxton.v1.AgentsGrpc;
import io.caxton.v1.BudgetsGrpc;
import io.caxton.v1.CheckpointsGrpc;
import io.caxton.v1.Command;
import io.caxton.v1.Command.RequestCase;
import io.caxton.v1.CommitsGrpc;
import io.caxton.v1.ConflictsGrpc;
import io.caxton.v1.ConversationsGrpc;
import io.caxton.v1.DocumentsGrpc;
import io.caxton.v1.JournalsGrpc;
import io.caxton.v1.RecoveriesGrpc;
import io.caxton.v1.Reply;
import io.caxton.v1.RoutesGrpc;
import io.caxton.v1.RunsGrpc;
import io.caxton.v1.SagasGrpc;
import io.caxton.v1.SchedulesGrpc;
import io.caxton.v1.SessionsGrpc;
import io.caxton.v1.TasksGrpc;
import io.caxton.v1.ValuesGrpc;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CommandCallsTest {
  private static final List<ServiceDescriptor> SERVICES =
      List.of(
          SessionsGrpc.getServiceDescriptor(),
          AccessGrpc.getServiceDescriptor(),
          AgentsGrpc.getServiceDescriptor(),
          RoutesGrpc.getServiceDescriptor(),
          TasksGrpc.getServiceDescriptor(),
          JournalsGrpc.getServiceDescriptor(),
          CheckpointsGrpc.getServiceDescriptor(),
          ConversationsGrpc.getServiceDescriptor(),
          CommitsGrpc.getServiceDescriptor(),
          RecoveriesGrpc.getServiceDescriptor(),
          SchedulesGrpc.getServiceDescriptor(),
          SagasGrpc.getServiceDescriptor(),
          BudgetsGrpc.getServiceDescriptor(),
          ValuesGrpc.getServiceDescriptor(),
          DocumentsGrpc.getServiceDescriptor(),
          RunsGrpc.getServiceDescriptor(),
          ConflictsGrpc.getServiceDescriptor());

  private static final List<Class<?>> WITH_METHODS =
      List.of(
          AccessService.class,
          AgentsService.class,
          RoutesService.class,
          RunsService.class,
          TasksService.class,
          JournalsService.class,
          CheckpointsService.class,
          ConversationsService.class,
          RecoveriesService.class,
          SchedulesService.class,
          SagasService.class,
          BudgetsService.class,
          ValuesService.class,
          DocumentsService.class,
          ConflictsService.class,
          CommitsService.class);

  /** A call with a method that is not served would never reach it. */
  @Test
  void shouldLeaveToTheServicesWhatTheyHaveMethodsFor() {
    Set<RequestCase> found = EnumSet.noneOf(RequestCase.class);
    for (MethodDescriptor<?, ?> call : calls()) {
      CommandCalls.command(call)
          .filter(request -> isWritten(call.getBareMethodName()))
          .ifPresent(request -> found.add(RequestCase.forNumber(request.getNumber())));
    }
    assertThat(found).isEqualTo(CommandCalls.SERVED);
  }

  private static boolean isWritten(String call) {
    return WITH_METHODS.stream()
        .flatMap(service -> Arrays.stream(service.getDeclaredMethods()))
        .map(Method::getName)
        .anyMatch(call::equalsIgnoreCase);
  }

  @Test
  void shouldAnswerEachCommandWithTheReplyOfItsNumber() {
    int commands = 0;
    for (MethodDescriptor<?, ?> call : calls()) {
      for (FieldDescriptor request : CommandCalls.command(call).stream().toList()) {
        commands++;
        FieldDescriptor reply = Reply.getDescriptor().findFieldByNumber(request.getNumber());
        assertThat(reply.getMessageType())
            .isEqualTo(
                ((ProtoMethodDescriptorSupplier) call.getSchemaDescriptor())
                    .getMethodDescriptor()
                    .getOutputType());
      }
    }
    assertThat(commands).isGreaterThan(50).isLessThan(Command.getDescriptor().getFields().size());
  }

  private static List<MethodDescriptor<?, ?>> calls() {
    return SERVICES.stream()
        .<MethodDescriptor<?, ?>>flatMap(service -> service.getMethods().stream())
        .toList();
  }
}
