package io.caxton.state.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.state.limit.Limits;
import io.caxton.state.pack.PackFile;
import io.caxton.state.pack.PackSection;
import io.caxton.state.queue.TaskReads;
import io.caxton.state.snapshot.SnapshotStore;
import io.caxton.state.snapshot.run.Pacer;
import io.caxton.state.table.Keyed;
import io.caxton.state.testing.TestReplica;
import io.caxton.state.view.SnapshotView;
import io.caxton.v1.Label;
import io.caxton.v1.NewTask;
import io.caxton.v1.TaskFilter;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Counts what a first page reads, which unlike its time does not depend on the machine. */
class SearchCostTest {
  private static final int TASKS = Integer.getInteger("caxton.search.tasks", 40_000);
  private static final int PAGE = 10;

  /** Allocation stands for the work on rows in memory, which reads no file. */
  private record Cost(int rows, int pages, long allocatedKib) {}

  @TempDir Path directory;
  private final TestReplica replica = new TestReplica(Limits.BUILT_IN);
  private final long beganWallMillis = replica.wallMillis;
  private final Set<List<Object>> pages = new HashSet<>();
  private int slices;
  private int submitted;

  @Test
  @Tag("long")
  void shouldReadAboutAsMuchAmongTenTimesTheTasks() throws Exception {
    replica.raiseLevel();
    SnapshotStore store = SnapshotStore.open(directory);
    Map<String, Cost> few = Map.of();
    for (int file = 1; file <= 20; file++) {
      submit(TASKS / 20);
      flush(store);
      if (file == 2) {
        few = costs();
      }
    }
    Map<String, Cost> many = costs();
    submit(TASKS / 10);
    Map<String, Cost> recent = costs();
    SoftAssertions softly = new SoftAssertions();
    few.forEach(
        (name, cost) -> {
          Cost large = many.get(name);
          System.out.printf(
              "%s: %s, tenfold %s, with a memtable %s%n", name, cost, large, recent.get(name));
          softly.assertThat(large.rows()).as(name).isLessThan(300);
          softly.assertThat(large.pages()).as(name).isLessThanOrEqualTo(2 * cost.pages() + 4);
          softly
              .assertThat(recent.get(name).allocatedKib())
              .as(name)
              .isLessThan(large.allocatedKib() + 2_000);
        });
    softly.assertAll();
  }

  private Map<String, Cost> costs() {
    long early = beganWallMillis + submitted / 100 / 2 - TASKS / 100 / 40;
    return new TreeMap<>(
        Map.of(
            "all", cost(TaskFilter.newBuilder(), true, PAGE),
            "until", cost(TaskFilter.newBuilder().setUntilWallMillis(early), true, PAGE),
            "since", cost(TaskFilter.newBuilder().setSinceWallMillis(early), false, PAGE),
            "common", cost(TaskFilter.newBuilder().addRootLabels(label("customer", 7)), true, PAGE),
            "rare", cost(TaskFilter.newBuilder().addLabels(label("order", 7)), true, 1),
            "absent", cost(TaskFilter.newBuilder().setWaitsFor("question"), true, 0),
            "paused", cost(TaskFilter.newBuilder().setPausedOnly(true), true, 0)));
  }

  private Cost cost(TaskFilter.Builder filter, boolean newestFirst, int expected) {
    var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = 0;
    // The first search summarizes the memtable.
    for (int i = 0; i < 2; i++) {
      pages.clear();
      slices = 0;
      before = threads.getCurrentThreadAllocatedBytes();
      assertThat(
              TaskReads.scan(replica.machine.freeze(), "", filter.build())
                  .list(Keyed.START, newestFirst, PAGE)
                  .limit(PAGE))
          .hasSize(expected);
    }
    // A row is read as a head and a body.
    return new Cost(
        slices / 2, pages.size(), (threads.getCurrentThreadAllocatedBytes() - before) >> 10);
  }

  private void submit(int tasks) {
    for (int batch = 0; batch < tasks / 100; batch++) {
      NewTask.Builder[] next = new NewTask.Builder[100];
      for (int i = 0; i < next.length; i++, submitted++) {
        next[i] =
            NewTask.newBuilder()
                .setQueue("q" + submitted % 4)
                .addLabels(label("customer", submitted % 50))
                .addLabels(label("order", submitted));
      }
      replica.wallMillis++;
      if (batch % 10 == 0) {
        replica.newSession();
      }
      replica.submit(next);
    }
  }

  private static Label label(String key, int value) {
    return Label.newBuilder().setKey(key).setValue(Integer.toString(value)).build();
  }

  private void flush(SnapshotStore store) throws Exception {
    SnapshotView view = replica.machine.freezeForSnapshot();
    List<PackSection> sections = new ArrayList<>();
    for (PackSection section :
        store.newSections(
            store.write(view.source(), 1, submitted, Pacer.UNLIMITED), view.packs())) {
      sections.add(PackSection.open(counting(section.file()), section.written()));
    }
    replica.machine.packed(view, sections);
  }

  private PackFile counting(PackFile file) {
    return (PackFile)
        Proxy.newProxyInstance(
            PackFile.class.getClassLoader(),
            new Class<?>[] {PackFile.class},
            (proxy, method, arguments) -> {
              if (arguments != null && arguments[0] instanceof Long at) {
                pages.add(List.of(file, at / 8_192));
                slices += method.getName().equals("read") ? 1 : 0;
              }
              return method.invoke(file, arguments);
            });
  }
}
