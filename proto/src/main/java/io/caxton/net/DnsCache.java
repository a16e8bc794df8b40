package io.caxton.net;

import java.security.Security;

/** Configures the JVM's DNS cache for hosts that get a new address whenever they restart. */
public final class DnsCache {
  private DnsCache() {}

  /** Affects the whole process, so only a main method calls this, before the first lookup. */
  public static void shorten() {
    set("ttl", 1);
    set("negative.ttl", 1);
    // The last known address is used while lookups fail, so elections survive a DNS outage.
    set("stale.ttl", 86_400);
  }

  private static void set(String name, int seconds) {
    Security.setProperty(
        "networkaddress.cache." + name,
        System.getProperty("sun.net.inetaddr." + name, Integer.toString(seconds)));
  }
}
