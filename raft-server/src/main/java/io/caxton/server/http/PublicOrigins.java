package io.caxton.server.http;

import java.util.List;
import java.util.Locale;

/** The addresses at which a reverse proxy exposes the admin port. Immutable. */
public final class PublicOrigins {
  static final PublicOrigins NONE = new PublicOrigins(List.of());

  private final List<String> origins;
  private final List<String> hosts;

  public PublicOrigins(List<String> configured) {
    origins = configured.stream().map(PublicOrigins::asBrowsersSend).toList();
    hosts = origins.stream().map(origin -> origin.replaceAll("^https?://|:\\d+$", "")).toList();
  }

  private static String asBrowsersSend(String origin) {
    String lower = origin.toLowerCase(Locale.ROOT);
    return lower.replaceFirst(lower.startsWith("https") ? "(:443)?/?$" : "(:80)?/?$", "");
  }

  boolean isEmpty() {
    return origins.isEmpty();
  }

  boolean contains(String origin) {
    return origins.contains(origin);
  }

  boolean containsHost(String name) {
    return hosts.contains(name);
  }
}
