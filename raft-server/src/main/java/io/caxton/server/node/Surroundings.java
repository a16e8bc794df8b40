package io.caxton.server.node;

import java.util.function.LongSupplier;

/**
 * What a node finds around it.
 *
 * @param wallClock the time of day, in milliseconds since 1970
 * @param alone it is a whole cluster, and leaves nothing for a next start
 */
public record Surroundings(LongSupplier wallClock, boolean alone) {
  static final Surroundings SERVER = new Surroundings(System::currentTimeMillis, false);
}
