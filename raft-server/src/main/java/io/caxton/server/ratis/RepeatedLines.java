package io.caxton.server.ratis;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Lets one of Ratis's warnings of a kind through in a minute: it repeats some with each try for a
 * node that is away, several times a second, for ever. Lines that differ in their numbers alone are
 * of one kind. What it says with each snapshot is dropped.
 *
 * <p>No lock is held while a line is put together: its arguments take locks of Ratis, under which
 * other threads log.
 */
public final class RepeatedLines extends Filter<ILoggingEvent> {
  private static final long PERIOD_MILLIS = 60_000;

  /** Only to bound the memory. */
  private static final int KINDS_MAX = 1_000;

  /** Not those in names, such as a node's. */
  private static final Pattern NUMBERS = Pattern.compile("(?<![A-Za-z])[0-9]+");

  private static final Pattern OF_A_SNAPSHOT =
      Pattern.compile("takeSnapshotAsync|getLatestSnapshot");

  private final Map<String, Long> passedMillis = new HashMap<>();

  @Override
  public FilterReply decide(ILoggingEvent event) {
    if (!event.getLoggerName().startsWith("org.apache.ratis.")) {
      return FilterReply.NEUTRAL;
    }
    if (!event.getLevel().isGreaterOrEqual(Level.WARN)) {
      return OF_A_SNAPSHOT.matcher(event.getFormattedMessage()).find()
          ? FilterReply.DENY
          : FilterReply.NEUTRAL;
    }
    return passes(kind(event), event.getTimeStamp()) ? FilterReply.NEUTRAL : FilterReply.DENY;
  }

  private synchronized boolean passes(String kind, long nowMillis) {
    if (passedMillis.size() >= KINDS_MAX) {
      passedMillis.clear();
    }
    Long last = passedMillis.get(kind);
    if (last != null && nowMillis - last < PERIOD_MILLIS) {
      return false;
    }
    passedMillis.put(kind, nowMillis);
    return true;
  }

  private static String kind(ILoggingEvent event) {
    IThrowableProxy thrown = event.getThrowableProxy();
    String cause = thrown == null ? "" : thrown.getClassName() + thrown.getMessage();
    return NUMBERS.matcher(event.getFormattedMessage() + cause).replaceAll("#");
  }
}
