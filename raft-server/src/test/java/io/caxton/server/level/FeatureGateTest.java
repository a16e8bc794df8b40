package io.caxton.server.level;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumValueDescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumValueOptions;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Label;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Type;
import com.google.protobuf.DescriptorProtos.FieldOptions;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.TextFormat;
import com.google.protobuf.UnknownFieldSet;
import io.caxton.v1.AdvanceRunsRequest;
import io.caxton.v1.Levels;
import io.caxton.v1.NewTask;
import io.caxton.v1.RetryPolicy;
import io.caxton.v1.SubmitTasksRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

class FeatureGateTest {
  private static final UnknownFieldSet UNKNOWN =
      UnknownFieldSet.newBuilder()
          .addField(5000, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
          .build();

  private final FeatureGate gate = new FeatureGate();

  @Test
  void shouldFindNestedAndEmptyFieldsOfSuspensions() throws Exception {
    for (String text :
        List.of(
            "late: true",
            "items {awaits {}}",
            "items {resume {}}",
            "items {origin {}}",
            "items {unread: false}",
            "items {part {spans {}}}")) {
      AdvanceRunsRequest request = TextFormat.parse(text, AdvanceRunsRequest.class);
      assertThat(new FeatureGate().find(request, 11)).as(text).isPresent();
      assertThat(new FeatureGate().find(request, 12)).as(text).isEmpty();
    }
  }

  @Test
  void shouldLetThroughWhatIsKnown() {
    SubmitTasksRequest request =
        SubmitTasksRequest.newBuilder()
            .addTasks(NewTask.newBuilder().setQueue("q").setRetry(RetryPolicy.newBuilder()))
            .build();
    assertThat(gate.find(request, 1)).isEmpty();
  }

  @Test
  void shouldFindAnUnknownFieldAtAnyDepth() {
    // given
    RetryPolicy retry = RetryPolicy.newBuilder().setUnknownFields(UNKNOWN).build();
    SubmitTasksRequest request =
        SubmitTasksRequest.newBuilder()
            .addTasks(NewTask.newBuilder())
            .addTasks(NewTask.newBuilder().setRetry(retry))
            .build();

    // when, then
    assertThat(gate.find(request, 1).orElseThrow().describe(1))
        .isEqualTo("tasks[1].retry.#5000 is a field that this cluster does not support");
  }

  @Test
  void shouldFindWhatCameWithALaterLevelUntilThatIsReached() throws Exception {
    // given a message with a field, and an enum with a value, of level 2
    Descriptor type = laterType();
    DynamicMessage field =
        DynamicMessage.newBuilder(type).setField(type.findFieldByName("later"), "x").build();
    DynamicMessage value =
        DynamicMessage.newBuilder(type)
            .setField(
                type.findFieldByName("kind"),
                type.getFile().findEnumTypeByName("Kind").findValueByName("LATER"))
            .build();

    // when, then
    assertThat(gate.find(field, 1).orElseThrow().describe(1))
        .isEqualTo("later is a field that requires feature level 2, but the cluster is at level 1");
    assertThat(gate.find(value, 1).orElseThrow().describe(1))
        .isEqualTo(
            "kind is the value LATER that requires feature level 2, but the cluster is at level 1");
    assertThat(gate.find(field, 2)).isEmpty();
    assertThat(gate.find(value, 2)).isEmpty();
    assertThat(gate.find(DynamicMessage.getDefaultInstance(type), 1)).isEmpty();
  }

  private static Descriptor laterType() throws DescriptorValidationException {
    FieldDescriptorProto later =
        FieldDescriptorProto.newBuilder()
            .setName("later")
            .setNumber(1)
            .setType(Type.TYPE_STRING)
            .setLabel(Label.LABEL_OPTIONAL)
            .setOptions(FieldOptions.newBuilder().setExtension(Levels.fieldSinceLevel, 2))
            .build();
    FieldDescriptorProto kind =
        FieldDescriptorProto.newBuilder()
            .setName("kind")
            .setNumber(2)
            .setType(Type.TYPE_ENUM)
            .setTypeName(".Kind")
            .setLabel(Label.LABEL_OPTIONAL)
            .build();
    EnumDescriptorProto values =
        EnumDescriptorProto.newBuilder()
            .setName("Kind")
            .addValue(EnumValueDescriptorProto.newBuilder().setName("NONE").setNumber(0))
            .addValue(
                EnumValueDescriptorProto.newBuilder()
                    .setName("LATER")
                    .setNumber(1)
                    .setOptions(
                        EnumValueOptions.newBuilder().setExtension(Levels.valueSinceLevel, 2)))
            .build();
    FileDescriptorProto file =
        FileDescriptorProto.newBuilder()
            .setName("later.proto")
            .setSyntax("proto3")
            .addMessageType(
                DescriptorProto.newBuilder().setName("Later").addField(later).addField(kind))
            .addEnumType(values)
            .build();
    return FileDescriptor.buildFrom(file, new FileDescriptor[0]).findMessageTypeByName("Later");
  }
}
