package io.caxton.server.grpc.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Message;
import io.caxton.server.access.AccessRules;
import io.caxton.server.access.CallPolicies;
import io.caxton.server.engine.BodyMemory;
import io.caxton.server.engine.StateMemory;
import io.caxton.server.error.RefusedException;
import io.caxton.server.storage.FreeSpace;
import io.caxton.state.Commands;
import io.caxton.state.StateMachine;
import io.caxton.state.fleet.FleetView;
import io.caxton.state.frame.Audit;
import io.caxton.state.limit.Limits;
import io.caxton.v1.CallPolicy;
import io.caxton.v1.Command;
import io.caxton.v1.Policies;
import io.caxton.v1.Quota;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Pins the policy of every call and command, so that a change to one shows up in review. A value
 * such as {@code a/b} is for an empty request and for one with every field set.
 */
class CallPolicyTableTest {
  private static final Path PINNED = Path.of("src/test/resources/call-policies.txt");
  private static final Path FOUND = Path.of("target/call-policies.txt");

  @TempDir private Path directory;

  @Test
  void shouldKeepThePolicyOfEveryCall() throws Exception {
    Map<String, String> rows = new TreeMap<>();
    for (MethodDescriptor<?, ?> call : calls()) {
      rows.put(call.getBareMethodName(), describe(call));
    }
    for (FieldDescriptor field : Command.getDescriptor().getRealOneofs().getFirst().getFields()) {
      String type = field.getMessageType().getName();
      String name = type.endsWith("Request") ? type.replace("Request", "") : field.getName();
      rows.merge(name, describe(field), String::concat);
    }
    Files.write(FOUND, rows.keySet().stream().map(name -> name + rows.get(name)).toList());

    assertThat(FOUND)
        .as("If the change is intended, copy %s to %s.", FOUND, PINNED)
        .hasSameTextualContentAs(PINNED);
  }

  @Test
  void shouldAcceptNeitherAMissingPermissionNorAFleetRoleWithoutAFleet() throws Exception {
    assertThat(ruleWithoutFleet(CallPolicy.Permission.OPERATE)).isPresent();
    assertThat(ruleWithoutFleet(CallPolicy.Permission.PERMISSION_UNSPECIFIED)).isEmpty();
    assertThat(ruleWithoutFleet(CallPolicy.Permission.VIEW)).isEmpty();
  }

  private static Optional<AccessRules.Rule> ruleWithoutFleet(CallPolicy.Permission needs)
      throws Exception {
    FileDescriptorProto.Builder file = FileDescriptorProto.newBuilder();
    file.addMessageTypeBuilder().setName("Empty");
    var call = file.addServiceBuilder().setName("Added").addMethodBuilder();
    call.setName("Call").setInputType("Empty").setOutputType("Empty");
    call.getOptionsBuilder()
        .setExtension(Policies.policy, CallPolicy.newBuilder().setNeeds(needs).build());
    FileDescriptor built = FileDescriptor.buildFrom(file.build(), new FileDescriptor[0]);
    return AccessRules.of(built.findServiceByName("Added").findMethodByName("Call"));
  }

  private static List<MethodDescriptor<?, ?>> calls() throws Exception {
    List<MethodDescriptor<?, ?>> calls = new ArrayList<>();
    try (InputStream protocol = Quota.class.getResourceAsStream("/caxton/v1/protocol.binpb")) {
      for (var file : FileDescriptorSet.parseFrom(protocol).getFileList()) {
        for (var service : file.getServiceList()) {
          Object stub =
              Class.forName("io.caxton.v1." + service.getName() + "Grpc")
                  .getMethod("getServiceDescriptor")
                  .invoke(null);
          calls.addAll(((ServiceDescriptor) stub).getMethods());
        }
      }
    }
    return calls;
  }

  private static String describe(MethodDescriptor<?, ?> call) {
    CallPolicy policy = CallPolicies.of(call);
    var schema = ((ProtoMethodDescriptorSupplier) call.getSchemaDescriptor()).getMethodDescriptor();
    AccessRules.Rule rule = AccessRules.of(schema).orElseThrow();
    Message request = filled((Message) call.parseRequest(InputStream.nullInputStream()), "");
    String fleet =
        rule.of(request, rule.toOpen(), () -> new StateMachine(Limits.BUILT_IN).freeze()).fleet();
    return " "
        + rule.permission()
        + when(!fleet.isEmpty(), "in=" + fleet)
        + when(isRateLimitedRead(request), "rate-limited")
        + when(policy.getMultiplexed(), "multiplexed")
        + when(policy.getNetworkThread(), "network-thread")
        + when(policy.getWhileDiverged(), "while-diverged")
        + when(policy.getChangesAccess(), "changes-access")
        + when(policy.getAuditValue() != 0, "audit=" + policy.getAudit());
  }

  private static String audit(Command command) {
    Audit audit = Commands.kind(command).audit();
    return audit.covers(command, true)
        ? (audit.covers(command, false) ? "always" : "") + audit.paths()
        : "no";
  }

  private static boolean isRateLimitedRead(Message request) {
    Map<String, Quota> quotas = Map.of("fleet", Quota.newBuilder().setRequestsPerSecond(1).build());
    QuotaGate gate = new QuotaGate(() -> quotas, null, null, () -> 0);
    return request.getDescriptorForType().findFieldByName("read") != null
        && isRejected(() -> Collections.nCopies(10, request).forEach(gate::admitRead));
  }

  private String describe(FieldDescriptor field) throws Exception {
    Message request = (Message) Command.getDefaultInstance().getField(field);
    Command empty = Command.newBuilder().setField(field, request).build();
    Command full = Command.newBuilder().setField(field, filled(request, "")).build();
    return " priority=%s needs=%s quota=%s audit=%s"
        .formatted(
            Commands.priority(empty),
            both(needs(empty), needs(full)),
            both(quota(empty), quota(full)),
            both(audit(empty), audit(full)));
  }

  /** The shortages under which the command is rejected. */
  private String needs(Command command) throws IOException {
    List<String> needs = new ArrayList<>();
    for (String scarce : List.of("disk", "heap", "heap-reserve", "bodies")) {
      FreeSpace disk = new FreeSpace(directory, scarce.equals("disk") ? Long.MAX_VALUE : 0);
      if (scarce.equals("disk")) {
        disk.look();
      }
      BodyMemory bodies = new BodyMemory(1_000);
      bodies.set(scarce.equals("bodies") ? 1_000 : 0);
      AtomicLong used = new AtomicLong(scarce.startsWith("heap") ? 1L << 31 : 0);
      StateMemory heap = new StateMemory(1L << 30, used::get, bodies);
      heap.look();
      if (scarce.equals("heap-reserve")) {
        heap.admitsHelp(0);
        used.addAndGet(heap.bytesMax() / 64);
        heap.look();
        heap.admitsHelp((int) (heap.bytesMax() / 64));
      }
      if (isRejected(
          () -> new Admission(disk, heap, bodies).check(command, Commands.priority(command)))) {
        needs.add(scarce);
      }
    }
    return needs.isEmpty()
        ? "nothing"
        : String.join(",", needs).replace("heap,heap-reserve", "heap");
  }

  private static String quota(Command command) {
    return Commands.kind(command)
        .demand(Commands.request(command), FleetView.EMPTY)
        .map(
            demand ->
                "rate"
                    + (demand.tasks() > 0 ? ",tasks" : "")
                    + (demand.bytes() > 0 ? ",bytes" : "")
                    + (demand.running() ? ",running" : ""))
        .orElse("exempt");
  }

  /** Sets each string to its own path, and each oneof to its first field. */
  private static Message filled(Message empty, String path) {
    Message.Builder message = empty.toBuilder();
    for (FieldDescriptor field : empty.getDescriptorForType().getFields().reversed()) {
      Object value =
          switch (field.getJavaType()) {
            case STRING -> path + field.getName();
            case BOOLEAN -> true;
            case BYTE_STRING -> ByteString.copyFrom(new byte[70_000]);
            case MESSAGE ->
                filled(message.newBuilderForField(field).build(), path + field.getName() + ".");
            default -> null;
          };
      if (value != null) {
        message.setField(field, field.isRepeated() ? List.of(value) : value);
      }
    }
    return message.build();
  }

  private static boolean isRejected(Runnable check) {
    return catchThrowableOfType(RefusedException.class, check::run) != null;
  }

  private static String both(String empty, String full) {
    return empty.equals(full) ? empty : empty + "/" + full;
  }

  private static String when(boolean holds, String word) {
    return holds ? " " + word : "";
  }
}
