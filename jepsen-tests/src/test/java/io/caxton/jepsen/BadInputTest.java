package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.caxton.jepsen.client.RawAnswer;
import io.caxton.jepsen.client.RawError;
import io.caxton.jepsen.client.RawNode;
import io.caxton.jepsen.client.RawSession;
import io.caxton.jepsen.sample.BadCall;
import io.caxton.jepsen.sample.BadSessions;
import io.caxton.jepsen.sample.Sample;
import io.caxton.jepsen.sample.Samples;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.Errors;
import io.caxton.v1.GetScheduleRequest;
import io.caxton.v1.NewTask;
import io.caxton.v1.Refusal;
import io.caxton.v1.Schedule;
import io.caxton.v1.SubmitTasksRequest;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Each kind of bad input to each call: a clear refusal, and nothing stored is harmed. */
@Tag("api")
@Tag("slow")
class BadInputTest {
  /** What there is to be harmed. */
  private static final List<String> MADE =
      List.of("RegisterAgent", "PutRoute", "PutQueue", "SubmitTasks", "SubmitSaga", "PutSchedule");

  @RegisterExtension static final SharedCluster shared = new SharedCluster(1);

  private static RawNode node;
  private static Samples samples;

  @BeforeAll
  static void make() {
    node = shared.cluster().awaitLeader().raw();
    samples = new Samples(RawSession.open(node)::next, "");
    for (String made : MADE) {
      samples.send(made, node);
    }
    // The leader computes its next instant by itself: not while digests are compared.
    await("the schedule's first instant").until(() -> schedule().getNextInstant() > 0);
  }

  private static Schedule schedule() {
    return node.schedules()
        .getSchedule(GetScheduleRequest.newBuilder().setScheduleId("good").build())
        .getSchedule();
  }

  @Test
  void shouldRefuseMalformedCallsBeforeAppendAndNameTheField() {
    String before = DomainDump.of(node);
    List<BadCall> calls = samples.bad(Sample::malformed);
    assertThat(calls).hasSizeGreaterThan(200);
    assertThat(wrong(BadSessions.malformed())).isEmpty();
    assertThat(wrong(calls)).isEmpty();
    assertThat(DomainDump.of(node)).isEqualTo(before);
    System.out.printf("%d malformed calls refused%n", calls.size());
  }

  @Test
  void shouldRefuseCallsThatDoNotFitTheStateAndChangeNothing() {
    String before = DomainDump.of(node);
    assertThat(wrong(samples.bad(Sample::misfits))).isEmpty();
    assertThat(wrong(List.of(BadSessions.unknown()))).isEmpty();
    assertThat(wrongItems()).isEmpty();
    assertThat(DomainDump.of(node)).isEqualTo(before);
  }

  @Test
  void shouldRefuseBadReadsAndChangeNothing() {
    String before = DomainDump.of(node);
    assertThat(wrong(BadReads.all())).isEmpty();
    assertThat(BadStreams.wrong(node)).isEmpty();
    assertThat(DomainDump.of(node)).isEqualTo(before);
  }

  /** Some replicas would drop it and others, after an upgrade, act by it. */
  @Test
  void shouldRefuseAFieldThatNobodyKnows() {
    String before = DomainDump.of(node);
    UnknownFieldSet unknown =
        UnknownFieldSet.newBuilder()
            .addField(5000, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
            .build();
    SubmitTasksRequest submit =
        ((SubmitTasksRequest) samples.named("SubmitTasks").good().request())
            .toBuilder()
                .addTasks(NewTask.newBuilder().setQueue("q").setUnknownFields(unknown))
                .build();
    StatusRuntimeException refused =
        org.assertj.core.api.Assertions.catchThrowableOfType(
            StatusRuntimeException.class, () -> node.tasks().submitTasks(submit));
    assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.UNIMPLEMENTED);
    assertThat(refused).hasMessageContaining("#5000 is a field that this cluster does not support");
    assertThat(DomainDump.of(node)).isEqualTo(before);
  }

  @Test
  void shouldRefuseAMessageThatIsLargerThanAnyCallMayBe() {
    String before = DomainDump.of(node);
    SubmitTasksRequest huge =
        SubmitTasksRequest.newBuilder()
            .addTasks(NewTask.newBuilder().setPayload(ByteString.copyFrom(new byte[8 << 20])))
            .build();
    StatusRuntimeException refused =
        org.assertj.core.api.Assertions.catchThrowableOfType(
            StatusRuntimeException.class, () -> node.tasks().submitTasks(huge));
    assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
    assertThat(DomainDump.of(node)).isEqualTo(before);
    assertThat(samples.send("SubmitTasks", node).answer().response()).isPresent();
  }

  /** Of calls that are answered, the items that were not refused as they must. */
  private List<String> wrongItems() {
    List<String> wrong = new ArrayList<>();
    for (BadCall bad : samples.bad(Sample::misfitItems)) {
      Message answer = bad.call().send(node).response().orElseThrow();
      FieldDescriptor results = answer.getDescriptorForType().findFieldByName("results");
      int item = Integer.parseInt(bad.field().replaceAll("[^0-9]*([0-9]+).*", "$1"));
      Message result = (Message) answer.getRepeatedField(results, item);
      Refusal refusal =
          (Refusal) result.getField(result.getDescriptorForType().findFieldByName("refusal"));
      if (refusal.getReason() != bad.reason() || refusal.getMessage().isEmpty()) {
        wrong.add(bad.what() + "\n  expected " + bad.reason() + ", was " + refusal);
      }
    }
    return wrong;
  }

  /** What did not end as it must, one line each. */
  private List<String> wrong(List<BadCall> calls) {
    List<String> wrong = new ArrayList<>();
    for (BadCall bad : calls) {
      RawAnswer answer = bad.call().send(node);
      Optional<RawError> error = answer.error();
      if (error.isEmpty()) {
        wrong.add(bad.what() + "\n  was accepted: " + answer.response().orElseThrow());
      } else if (error.get().reason() != bad.reason()
          || !error.get().field().equals(bad.field())
          || error.get().code().value() != codeOf(bad.reason())) {
        wrong.add(
            bad.what()
                + "\n  expected "
                + bad.reason()
                + " of \""
                + bad.field()
                + "\", was "
                + error.get());
      } else if (!bad.field().isEmpty() && !error.get().message().contains(bad.field())) {
        wrong.add(bad.what() + "\n  the message does not name the field: " + error.get());
      }
    }
    return wrong;
  }

  private static int codeOf(ErrorReason reason) {
    return reason.getValueDescriptor().getOptions().getExtension(Errors.rule).getGrpcCode();
  }
}
