package io.caxton.jepsen.sample;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.v1.AccessGrpc;
import io.caxton.v1.AgentsGrpc;
import io.caxton.v1.BudgetsGrpc;
import io.caxton.v1.Call;
import io.caxton.v1.CheckpointsGrpc;
import io.caxton.v1.CommitsGrpc;
import io.caxton.v1.ConflictsGrpc;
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
import io.caxton.v1.TasksGrpc;
import io.caxton.v1.ValuesGrpc;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * No command goes without a sample, and so without being sent again, malformed and out of place.
 */
@Tag("api")
class SamplesTest {
  private static Stream<MethodDescriptor<?, ?>> methods() {
    return Stream.of(
            AccessGrpc.getServiceDescriptor(),
            AgentsGrpc.getServiceDescriptor(),
            RoutesGrpc.getServiceDescriptor(),
            TasksGrpc.getServiceDescriptor(),
            SagasGrpc.getServiceDescriptor(),
            RunsGrpc.getServiceDescriptor(),
            QuestionsGrpc.getServiceDescriptor(),
            GroupsGrpc.getServiceDescriptor(),
            BudgetsGrpc.getServiceDescriptor(),
            QuotasGrpc.getServiceDescriptor(),
            ValuesGrpc.getServiceDescriptor(),
            DocumentsGrpc.getServiceDescriptor(),
            ConflictsGrpc.getServiceDescriptor(),
            SchedulesGrpc.getServiceDescriptor(),
            ConversationsGrpc.getServiceDescriptor(),
            JournalsGrpc.getServiceDescriptor(),
            CheckpointsGrpc.getServiceDescriptor(),
            RecoveriesGrpc.getServiceDescriptor(),
            CommitsGrpc.getServiceDescriptor())
        .map(ServiceDescriptor::getMethods)
        .flatMap(all -> all.stream());
  }

  private static boolean changesSomething(MethodDescriptor<?, ?> method) {
    return ((ProtoMethodDescriptorSupplier) method.getSchemaDescriptor())
            .getMethodDescriptor()
            .getInputType()
            .findFieldByName("call")
        != null;
  }

  @Test
  void shouldHoldEveryCallThatChangesSomething() {
    List<String> wanted =
        methods()
            .filter(SamplesTest::changesSomething)
            .map(MethodDescriptor::getBareMethodName)
            .toList();

    assertThat(new Samples(Call::getDefaultInstance, "").all())
        .extracting(Sample::name)
        .containsExactlyInAnyOrderElementsOf(wanted);
  }
}
