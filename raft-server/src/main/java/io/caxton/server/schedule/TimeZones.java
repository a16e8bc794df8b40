package io.caxton.server.schedule;

import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Comparator;

/** Looks up time zones in this node's database. */
public final class TimeZones {
  private TimeZones() {}

  /** An empty name means UTC. An unknown one is reported as an error in {@code field}. */
  public static ZoneId named(String field, String name) {
    if (name.isEmpty()) {
      return ZoneOffset.UTC;
    }
    if (!ZoneId.getAvailableZoneIds().contains(name)) {
      throw new BadSpecException(field, "\"" + name + "\" is not a known time zone" + meant(name));
    }
    return ZoneId.of(name);
  }

  private static String meant(String name) {
    String written = name.strip().replace(' ', '_');
    return ZoneId.getAvailableZoneIds().stream()
        .filter(id -> id.equalsIgnoreCase(written) || id.endsWith("/" + written))
        .min(Comparator.naturalOrder())
        .map(id -> "; did you mean \"" + id + "\"?")
        .orElse(": use an IANA name such as Europe/Berlin or UTC");
  }
}
