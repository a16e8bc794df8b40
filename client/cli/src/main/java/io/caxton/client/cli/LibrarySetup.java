package io.caxton.client.cli;

import io.grpc.LoadBalancerRegistry;
import io.grpc.NameResolverRegistry;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.util.internal.logging.InternalLoggerFactory;
import io.grpc.netty.shaded.io.netty.util.internal.logging.JdkLoggerFactory;

/** Shortens the initialization of picocli, gRPC and Netty, which dominates a short command. */
final class LibrarySetup {
  private LibrarySetup() {}

  /**
   * Initializes the network libraries in the background. Join the thread before using them, because
   * concurrent class initialization can deadlock.
   */
  static Thread start(String[] args) {
    // picocli would search every jar for Groovy and load the JDBC classes.
    System.setProperty("picocli.disable.closures", "true");
    System.setProperty("picocli.converters.excludes", "java.sql.*");
    // Netty would scan the network interfaces for an address that only labels its channels.
    System.setProperty("io.grpc.netty.shaded.io.netty.machineId", "02:00:00:00:00:00");
    // Netty logs through the JDK, as gRPC does, so that most commands never start Logback.
    InternalLoggerFactory.setDefaultFactory(JdkLoggerFactory.INSTANCE);
    boolean namesCommand = args.length > 0 && !args[0].startsWith("-");
    return Thread.ofPlatform()
        .name("caxton-library-setup")
        .start(namesCommand ? LibrarySetup::loadNetwork : () -> {});
  }

  private static void loadNetwork() {
    Epoll.isAvailable();
    NameResolverRegistry.getDefaultRegistry();
    LoadBalancerRegistry.getDefaultRegistry();
  }
}
