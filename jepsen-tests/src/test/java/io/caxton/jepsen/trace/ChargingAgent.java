package io.caxton.jepsen.trace;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.Agent;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.TaskContext;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.autoconfigure.AutoConfiguredOpenTelemetrySdk;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** An agent whose program has OpenTelemetry and says nothing of Caxton's traces. */
public final class ChargingAgent {
  private final OpenTelemetrySdk telemetry;

  public ChargingAgent(OpenTelemetrySdk telemetry) {
    this.telemetry = telemetry;
  }

  /** A process of its own: the addresses of the cluster, and where spans go. */
  public static void main(String[] args) {
    try (CaxtonClient client = CaxtonClient.builder().addresses(args[0]).build();
        Agent agent = new ChargingAgent(telemetry(args[1])).start(client, "first")) {
      agent.awaitStopped();
    }
  }

  public static OpenTelemetrySdk telemetry(String endpoint) {
    return AutoConfiguredOpenTelemetrySdk.builder()
        .addPropertiesSupplier(
            () ->
                Map.of(
                    "otel.exporter.otlp.endpoint", endpoint,
                    "otel.exporter.otlp.protocol", "http/protobuf",
                    "otel.metrics.exporter", "none",
                    "otel.logs.exporter", "none"))
        .build()
        .getOpenTelemetrySdk();
  }

  public Agent start(CaxtonClient client, String id) {
    return Agent.builder(client)
        .id(id)
        .queues("orders")
        .lease(Duration.ofSeconds(1))
        .handler(this::charge)
        .start();
  }

  /** Its first attempt never ends. */
  private ByteString charge(TaskContext task) throws InterruptedException {
    String name = "charge " + task.attempt();
    // Beside the handler and with a time-out: two threads away from it.
    task.recorded()
        .effectAsync(
            "charge-" + task.attempt(),
            EffectPolicy.REPEAT.timeout(Duration.ofMinutes(1)),
            effect -> {
              telemetry.getTracer("shop").spanBuilder(name).startSpan().end();
              return ByteString.EMPTY;
            })
        .join();
    telemetry.getSdkTracerProvider().forceFlush().join(10, TimeUnit.SECONDS);
    if (task.attempt() == 1) {
      Thread.sleep(Duration.ofMinutes(10));
    }
    return ByteString.EMPTY;
  }
}
