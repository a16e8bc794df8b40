package io.caxton.server.metrics;

import com.codahale.metrics.MetricRegistry;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import io.caxton.server.http.transport.HttpListener;
import io.prometheus.metrics.exporter.httpserver.HealthyHandler;
import io.prometheus.metrics.exporter.httpserver.MetricsHandler;
import io.prometheus.metrics.instrumentation.dropwizard.DropwizardExports;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;

/**
 * Serves what is counted to Prometheus at /metrics, and what it is given at all other addresses.
 */
public final class MetricsServer implements AutoCloseable {
  private final HttpListener server;

  /**
   * @param registry for what Dropwizard has no type for; serves it too
   * @param others serves all other addresses
   * @param callers who may read what is served here
   * @param https empty: without TLS
   */
  public MetricsServer(
      MetricRegistry metrics,
      PrometheusRegistry registry,
      InetSocketAddress address,
      HttpHandler others,
      Optional<Predicate<HttpExchange>> callers,
      Optional<Supplier<SSLEngine>> https)
      throws IOException {
    DropwizardExports.builder().dropwizardRegistry(metrics).register(registry);
    HttpHandler scrape = new MetricsHandler(registry);
    HttpHandler healthy = new HealthyHandler();
    server =
        new HttpListener(
            new InetSocketAddress(
                InetAddress.getByName(address.getHostString()), address.getPort()),
            https,
            exchange -> {
              String path = exchange.getRequestURI().getPath();
              if (!path.startsWith("/metrics") && !path.startsWith("/-/healthy")) {
                others.handle(exchange);
              } else if (callers.isPresent() && !callers.get().test(exchange)) {
                exchange.sendResponseHeaders(401, -1);
              } else {
                (path.startsWith("/metrics") ? scrape : healthy).handle(exchange);
              }
            });
  }

  public int port() {
    return server.port();
  }

  @Override
  public void close() {
    server.close();
  }
}
