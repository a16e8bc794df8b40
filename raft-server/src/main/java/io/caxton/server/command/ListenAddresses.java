package io.caxton.server.command;

import io.caxton.server.config.Config;
import io.caxton.server.config.HostPort;
import io.caxton.server.config.Setting;
import io.caxton.server.config.Settings;
import io.caxton.server.error.StartException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Waits for a node's own host names, which DNS may publish only after the node has started. */
final class ListenAddresses {
  private static final Logger LOG = LoggerFactory.getLogger(ListenAddresses.class);
  private static final int WAIT_SECONDS = 60;

  private ListenAddresses() {}

  static void awaitResolution(Config config) throws InterruptedException {
    long deadline = System.nanoTime() + WAIT_SECONDS * 1_000_000_000L;
    for (Setting<HostPort> setting :
        List.of(Settings.CLIENT_ADDRESS, Settings.RAFT_ADDRESS, Settings.ADMIN_ADDRESS)) {
      HostPort address = config.get(setting);
      for (int tries = 0; address.toSocketAddress().isUnresolved(); tries++) {
        String problem = setting.name() + " = " + address + " does not resolve";
        if (System.nanoTime() - deadline > 0) {
          throw new StartException(problem + ": correct the host name, or listen on 0.0.0.0");
        }
        if (tries == 0) {
          LOG.warn("{} yet: waiting up to {} seconds", problem, WAIT_SECONDS);
        }
        Thread.sleep(500);
      }
    }
  }
}
