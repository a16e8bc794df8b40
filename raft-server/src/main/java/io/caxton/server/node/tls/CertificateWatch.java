package io.caxton.server.node.tls;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.caxton.tls.LiveCredentials;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes changed certificates into use, and warns before they end. */
public final class CertificateWatch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CertificateWatch.class);
  private static final long PERIOD_SECONDS = 5;
  private static final Duration REMINDER = Duration.ofDays(1);

  /** Of a certificate's whole time: those that live for a day are renewed when hours are left. */
  private static final int LAST_PART = 10;

  private final LiveCredentials live;
  private final ScheduledExecutorService worker =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("caxton-certificates").factory());
  private Instant remindedAt = Instant.MIN;

  public CertificateWatch(LiveCredentials live, MetricRegistry metrics) {
    this.live = live;
    metrics.register("caxton_certificate_expiry_seconds", (Gauge<Long>) () -> left().toSeconds());
  }

  public CertificateWatch start() {
    worker.scheduleWithFixedDelay(this::look, 0, PERIOD_SECONDS, TimeUnit.SECONDS);
    return this;
  }

  private void look() {
    try {
      live.refresh();
      warn(Instant.now());
    } catch (RuntimeException e) {
      LOG.error("could not check the TLS files for changes", e);
    }
  }

  private void warn(Instant now) {
    if (left().compareTo(lifetime().dividedBy(LAST_PART)) < 0
        && remindedAt.isBefore(now.minus(REMINDER))) {
      remindedAt = now;
      LOG.warn(
          "this node's certificate or its CA certificate expires at {}: replace the TLS"
              + " files; no restart is needed",
          end());
    }
  }

  private Duration left() {
    return Duration.between(Instant.now(), end());
  }

  private Instant end() {
    return live.now().end().orElseThrow();
  }

  private Duration lifetime() {
    X509Certificate own = live.now().chain().getFirst();
    return Duration.between(own.getNotBefore().toInstant(), own.getNotAfter().toInstant());
  }

  @Override
  public void close() {
    worker.shutdownNow();
  }
}
