package io.caxton.jepsen.released;

import java.nio.file.Path;

/** Runs the commands for documents, quotas and access control in {@link ReleasedOutputTest}. */
final class TenantCommands {
  private TenantCommands() {}

  static void run(Terminal caxton, Path files) {
    caxton.run("document put users/7 French --ttl=1d");
    caxton.refused("existing one", "document put users/7 German --if-absent");
    caxton.run("document write --put=users/8=German");
    caxton.run("document get users/7");
    caxton.run("document list --values");
    caxton.run("document delete users/7");
    caxton.run("document purge --prefix=users/ --yes");

    caxton.run("quota set --stored-bytes=10GB --waiting-tasks=1000 --requests-per-second=500");
    caxton.run("quota get");
    caxton.run("quota list");
    caxton.run("quota delete");

    access(caxton, files.resolve("admin.token"));
  }

  private static void access(Terminal caxton, Path token) {
    caxton.run("identity create admin --operator --role=admin --all-fleets");
    caxton.run("identity grant admin approver --fleet=default");
    caxton.run("identity revoke admin approver --fleet=default");
    caxton.run("identity update admin --description=Operations");
    caxton.run("identity get admin");
    caxton.run("identity list");
    caxton.run("token create admin --ttl=90d");
    caxton.run("token create admin --output=" + token);
    String id =
        caxton
            .run("token list")
            .getAsJsonArray("tokens")
            .get(0)
            .getAsJsonObject()
            .get("id")
            .getAsString();
    caxton.run("access enable --token-file=" + token);
    caxton.refused("without a token", "task list");
    caxton.run("access status --token-file=" + token);
    caxton.run("whoami --token-file=" + token);
    caxton.run("access disable --yes --token-file=" + token);
    caxton.run("token revoke " + id);
    caxton.run("identity delete admin");
    caxton.run("audit list --all-fleets");
  }
}
