package io.caxton.jepsen.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.caxton.client.cluster.Children;
import io.caxton.jepsen.Needs;
import io.caxton.jepsen.bench.loop.Loop;
import io.caxton.jepsen.bench.loop.OpenLoop;
import io.caxton.jepsen.bench.run.Stored;
import io.caxton.jepsen.bench.task.Work;
import io.caxton.jepsen.host.Shell;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("tools")
@Tag("long")
class EtcdTest {
  private final Children children = new Children();

  @AfterEach
  void endTheMembers() {
    children.killAll();
  }

  @Test
  void shouldKeepEveryAnsweredPutThroughTheKillOfItsLeader(@TempDir Path dir) throws Exception {
    if (!Shell.has("etcd")) {
      Needs.skip("etcd is missing: it is what the benchmark compares with");
    }
    EtcdCluster cluster = new EtcdCluster(Path.of("etcd"), dir, children, 3);
    try (EtcdClient client = new EtcdClient(cluster.ports(), Duration.ofMillis(500))) {
      // given
      cluster.start(client);
      List<Long> before = cluster.pids();
      Work work = EtcdWork.writes(client, ByteString.copyFromUtf8("value"));
      Loop loop = new OpenLoop(1_000, 50);
      loop.start(work::slot);

      // when
      cluster.killLeader(client);
      assertThat(loop.stop(60_000)).isTrue();

      // then
      Stored stored = work.stored(loop.meter()).getFirst();
      assertThat(stored.stored()).isPositive().isEqualTo(stored.acked());
      assertThat(cluster.pids().stream().filter(before::contains)).hasSize(2);
    }
  }
}
