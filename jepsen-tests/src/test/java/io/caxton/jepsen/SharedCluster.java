package io.caxton.jepsen;

import io.caxton.client.CaxtonClient;
import io.caxton.jepsen.node.TestCluster;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * One cluster for all tests of a class, as a start takes seconds: each test has a fleet of its own.
 * Nodes that a test has killed are started again before the next.
 */
final class SharedCluster
    implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {
  private final int size;
  private final Map<String, Object> settings;
  private TestFolder folder;
  private TestCluster cluster;
  private int tests;

  SharedCluster(int size) {
    this(size, Map.of());
  }

  SharedCluster(int size, Map<String, Object> settings) {
    this.size = size;
    this.settings = settings;
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    Awaitility.setDefaultTimeout(Clusters.PATIENCE);
    folder = TestFolder.fresh(context.getRequiredTestClass().getSimpleName());
    cluster = new TestCluster(size, folder.path());
    settings.forEach(cluster::set);
    cluster.start();
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    tests++;
    cluster.restartDown();
  }

  TestCluster cluster() {
    return cluster;
  }

  String fleet() {
    return "test-" + tests;
  }

  /** In the fleet of the test, which closes it. */
  CaxtonClient client() {
    return cluster.client(builder -> builder.fleet(fleet()));
  }

  @Override
  public void afterEach(ExtensionContext context) {
    context.getExecutionException().ifPresent(failure -> folder.keep());
  }

  @Override
  public void afterAll(ExtensionContext context) {
    try {
      cluster.close();
    } finally {
      folder.close();
    }
  }
}
