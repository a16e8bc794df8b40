package io.caxton.server.trace;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class TaskTracesTest {
  private static final String PROTOCOL = "otel.exporter.otlp.protocol";

  @Test
  void shouldExportNothingUnlessItIsToldTo() {
    assertThat(TaskTraces.of(Map.of(), "n1")).isSameAs(TaskTraces.NONE);
    assertThat(TaskTraces.of(Map.of("OTEL_TRACES_EXPORTER", "none"), "n1"))
        .isSameAs(TaskTraces.NONE);
  }

  /** Platforms give such variables to all that they run. */
  @Test
  void shouldLetTheNodeServeIfItCannotExport() {
    Logger logger = (Logger) LoggerFactory.getLogger(TaskTraces.class);
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.addAppender(log);
    System.setProperty(PROTOCOL, "grpc");
    try {
      assertThat(TaskTraces.of(Map.of("OTEL_EXPORTER_OTLP_ENDPOINT", "http://127.0.0.1:1"), "n1"))
          .isSameAs(TaskTraces.NONE);
      assertThat(log.list.getFirst().getFormattedMessage())
          .contains("OTEL_EXPORTER_OTLP_PROTOCOL=grpc", "http/protobuf");
    } finally {
      logger.detachAppender(log);
      System.clearProperty(PROTOCOL);
    }
  }
}
