package io.caxton.state.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.caxton.state.Inside;
import io.caxton.state.testing.TestReplica;
import io.caxton.v1.DeleteScheduleRequest;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.FleetRole;
import io.caxton.v1.Identity;
import io.caxton.v1.PutIdentityRequest;
import io.caxton.v1.PutScheduleRequest;
import io.caxton.v1.RoleBinding;
import org.junit.jupiter.api.Test;

class ScheduleOwnersTest {
  private final TestReplica replica = new TestReplica();

  private ErrorReason send(String identity, Message.Builder request) {
    return replica
        .reply(TestReplica.command(request).toBuilder().setIdentity(identity))
        .getRefusal()
        .getReason();
  }

  @Test
  void shouldLetOnlyItsCreatorOrAnAdminChangeASchedule() {
    replica.raiseLevel();
    assertThat(
            send(
                    "",
                    PutIdentityRequest.newBuilder()
                        .setIdentity(
                            Identity.newBuilder()
                                .setName("boss")
                                .addRoles(
                                    RoleBinding.newBuilder()
                                        .setFleet("default")
                                        .setRole(FleetRole.FLEET_ROLE_ADMIN))))
                .getNumber())
        .isZero();
    Inside.replica(replica.machine).progress().accessEnabled(true);
    PutScheduleRequest.Builder put = PutScheduleRequest.newBuilder();
    put.getScheduleBuilder()
        .setId("s")
        .getSpecBuilder()
        .getAtBuilder()
        .setWallMillis(replica.wallMillis + 60_000);
    DeleteScheduleRequest.Builder delete = DeleteScheduleRequest.newBuilder().setScheduleId("s");

    assertThat(send("creator", put).getNumber()).isZero();
    assertThat(send("other", put)).isEqualTo(ErrorReason.PERMISSION_DENIED);
    assertThat(send("other", delete)).isEqualTo(ErrorReason.PERMISSION_DENIED);
    assertThat(send("boss", put).getNumber()).isZero();
    assertThat(send("creator", delete).getNumber()).isZero();
  }
}
