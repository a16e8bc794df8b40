package io.caxton.jepsen;

import io.caxton.jepsen.node.ServerCommand;
import io.caxton.jepsen.node.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Gives a test its clusters, its folder and its seed; closes what the test opened, and keeps the
 * folder with the nodes' logs and data when the test failed.
 */
final class Clusters implements BeforeEachCallback, AfterEachCallback {
  /** For what must come to pass; on a busy machine it comes late. */
  static final Duration PATIENCE = Duration.ofSeconds(120);

  private final Deque<AutoCloseable> open = new ArrayDeque<>();
  private TestFolder folder;
  private Random random;

  @Override
  public void beforeEach(ExtensionContext context) {
    String name =
        context.getRequiredTestClass().getSimpleName()
            + "."
            + context.getRequiredTestMethod().getName();
    // Each invocation of a parameterized test keeps its own logs.
    folder = TestFolder.fresh(name + context.getUniqueId().replaceFirst(".*?(?:#(\\d+)])?$", "$1"));
    Awaitility.setDefaultTimeout(PATIENCE);
    ServerCommand.quickStart().forEach(System::setProperty);
    random = new Random(Tier.seed(name.replace('.', '#')));
  }

  /** Not started yet, so that settings can be given. */
  TestCluster of(int size) {
    return closing(new TestCluster(size, folder.path()));
  }

  /** For tests that call the leader directly, which an election on a busy machine would fail. */
  TestCluster withSteadyLeader(int size) {
    return of(size)
        .set("election-timeout-min-millis", 1_500)
        .set("election-timeout-max-millis", 3_000);
  }

  /** Closed after the test, the newest first. */
  <T extends AutoCloseable> T closing(T resource) {
    open.push(resource);
    return resource;
  }

  Path folder() {
    return folder.path();
  }

  Random random() {
    return random;
  }

  @Override
  public void afterEach(ExtensionContext context) throws Exception {
    List<AutoCloseable> all = new ArrayList<>(open);
    open.clear();
    Exception first = null;
    for (AutoCloseable resource : all) {
      try {
        resource.close();
      } catch (Exception e) {
        first = first == null ? e : first;
      }
    }
    if (first != null || context.getExecutionException().isPresent()) {
      folder.keep();
    }
    folder.close();
    if (first != null) {
      throw first;
    }
  }
}
