package io.caxton.server.apart;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.v1.Dot;
import io.caxton.v1.KeptCall;
import io.caxton.v1.VersionVector;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a node holds of its part. */
class KeptLogTest {
  private static final VersionVector NOTHING = VersionVector.getDefaultInstance();

  @TempDir Path folder;

  private static KeptCall call(String origin, long number) {
    return KeptCall.newBuilder()
        .setDot(Dot.newBuilder().setOrigin(origin).setNumber(number))
        .build();
  }

  private static VersionVector upTo(KeptCall call) {
    return VersionVector.newBuilder().addDots(call.getDot()).build();
  }

  private KeptLog open() throws IOException {
    return new KeptLog(folder.resolve("apart"));
  }

  @Test
  void shouldCopyWhatIsNewUpToAGapAndHaveItAfterAStart() throws IOException {
    try (KeptLog log = open()) {
      log.append(List.of(call("a", 1)), 7);

      log.copy(
          List.of(call("a", 1), call("b", 1), call("b", 2), call("a", 3), call("b", 3)),
          upTo(call("b", 1)),
          9);
    }

    try (KeptLog log = open()) {
      assertThat(log.read(KeptLog.Place.FIRST, 1 << 20).calls())
          .containsExactly(call("a", 1), call("b", 2));
      assertThat(log.sinceWallMillis()).isEqualTo(7);
    }
  }

  @Test
  void shouldForgetNothingBeforeTheStateHasAllAndThenBeReadFromItsBeginning() throws IOException {
    try (KeptLog log = open()) {
      log.append(List.of(call("a", 1), call("a", 2)), 7);
      KeptLog.Place end = log.end();

      assertThat(log.forgetIfIn(NOTHING)).isFalse();
      assertThat(log.forgetIfIn(upTo(call("a", 1)))).isFalse();
      assertThat(log.forgetIfIn(upTo(call("a", 2)))).isTrue();

      log.append(List.of(call("b", 1)), 9);
      assertThat(log.read(end, 1).calls()).containsExactly(call("b", 1));
    }
  }
}
