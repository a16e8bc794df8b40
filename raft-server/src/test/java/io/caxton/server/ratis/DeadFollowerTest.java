package io.caxton.server.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.spi.FilterReply;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What Ratis says again and again of a node that is away does not fill the disk. */
class DeadFollowerTest {
  private final LoggerContext logging = new LoggerContext();
  private Appender<ILoggingEvent> log;

  @BeforeEach
  void configureAsAServer() throws Exception {
    JoranConfigurator configurator = new JoranConfigurator();
    configurator.setContext(logging);
    configurator.doConfigure(DeadFollowerTest.class.getResource("/logback.xml"));
    log = logging.getLogger(Logger.ROOT_LOGGER_NAME).getAppender("stderr");
  }

  @Test
  void shouldSayOnceAMinuteThatItIsAway() {
    // given ten minutes of what Ratis says ten times a second, each time with another number
    int lines = 0;
    for (int i = 0; i < 6_000; i++) {
      lines += passes("n1->n2: Follower failed, keep nextIndex (" + i + ")", i * 100L) ? 1 : 0;
    }

    // then
    assertThat(lines).isEqualTo(10);
    assertThat(passes("n1->n3: Follower failed, keep nextIndex (7)", 600_000)).isTrue();
  }

  private boolean passes(String message, long atMillis) {
    Logger ratis = logging.getLogger("org.apache.ratis.server.impl.LeaderElection");
    LoggingEvent event = new LoggingEvent("", ratis, Level.WARN, message, null, null);
    event.setTimeStamp(atMillis);
    return log.getFilterChainDecision(event) != FilterReply.DENY;
  }
}
