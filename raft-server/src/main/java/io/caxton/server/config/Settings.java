package io.caxton.server.config;

import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/** Every setting of a server, in the order people read them. */
public final class Settings {
  /** Begins the meaning of a setting that nothing reads. */
  static final String WITHOUT_EFFECT =
      "This setting has no effect and is accepted only for compatibility.";

  public static final Setting<String> NODE_ID =
      new Setting<>(
          "node-id",
          "n1",
          NodeId::check,
          "This node's unique id in the cluster. Never reuse an id after the node has lost "
              + "its disk.");

  public static final Setting<Path> DATA_DIR =
      new Setting<>(
          "data-dir",
          "caxton-data",
          Settings::folder,
          "The directory that stores this node's Raft log and snapshots. Give each node its"
              + " own directory and disk.");

  public static final Setting<List<Peer>> PEERS =
      new Setting<>(
          "peers",
          "n1=127.0.0.1:7001/127.0.0.1:7101",
          Peer::parseList,
          "The initial members of the cluster, as a comma-separated list of "
              + "id=clientHost:port/raftHost:port. After bootstrap the replicated membership "
              + "applies, and this list is used to find members whose addresses have changed. "
              + "With --join, list the members of the cluster to join.");

  public static final Setting<Boolean> BOOTSTRAP =
      Setting.flag(
          "bootstrap",
          "Allow a node with an empty data directory to form a new cluster with the nodes "
              + "in --peers. Pass it only at each node's first start. Without --bootstrap or "
              + "--join an empty directory is rejected, because a node that lost its disk must "
              + "not vote.");

  public static final Setting<Boolean> JOIN =
      Setting.flag(
          "join",
          "Start a node with an empty data directory and a new node id as a listener "
              + "(non-voting member) for an existing cluster. Then add it to the cluster with "
              + "'caxton cluster add'.");

  public static final Setting<String> CLUSTER_NAME =
      Setting.text(
          "cluster-name",
          "caxton",
          "The name of the cluster. Nodes with different cluster names reject each other.");

  public static final Setting<HostPort> CLIENT_ADDRESS =
      Setting.address(
          "client-address",
          "127.0.0.1:7001",
          "The host:port on which this node serves the gRPC API. A non-loopback address "
              + "requires TLS or --insecure.");

  public static final Setting<HostPort> RAFT_ADDRESS =
      Setting.address(
          "raft-address",
          "127.0.0.1:7101",
          "The host:port on which this node listens for Raft traffic from other nodes. A "
              + "non-loopback address requires TLS or --insecure.");

  public static final Setting<HostPort> ADMIN_ADDRESS =
      Setting.address(
          "admin-address",
          "127.0.0.1:0",
          "The host:port on which this node serves the web console, the HTTP API and "
              + "Prometheus metrics (/metrics). Port 0 picks a free port and logs it. A "
              + "non-loopback address requires admin-tls, admin-public-origins, or "
              + "--insecure to serve only /metrics and /health.");

  public static final Setting<Boolean> ADMIN_TLS =
      Setting.flag(
          "admin-tls",
          "Serve admin-address over HTTPS, using tls-certificate and tls-key. Clients "
              + "authenticate with a certificate signed by tls-ca or with the token in "
              + "admin-token-file.");

  public static final Setting<String> ADMIN_TOKEN_FILE =
      Setting.text(
          "admin-token-file",
          "",
          "A file containing a secret token of at least 16 characters, which authenticates "
              + "clients of admin-address that have no certificate. The file is read once, at "
              + "start-up.");

  public static final Setting<List<String>> ADMIN_PUBLIC_ORIGINS =
      Setting.list(
          "admin-public-origins",
          "Comma-separated origins, such as https://caxton.example.com, at which a reverse "
              + "proxy or a published container port exposes admin-address. With this setting, a "
              + "non-loopback admin-address serves the console and the HTTP API without admin-tls"
              + " to clients that have a token, or to all clients of a cluster that runs with "
              + "--insecure and without TLS.");

  public static final Setting<String> OPERATOR_TOKEN_FILE =
      Setting.text(
          "operator-token-file",
          "",
          "A file containing a secret token of at least 16 characters, which authenticates "
              + "a cluster operator while access control is on. Use it to recover from a lost "
              + "token, and give every node the same one. The file is read once, at start-up.");

  public static final Setting<Long> ACCESS_PARTITION_MILLIS_MAX =
      Setting.number(
          "access-partition-millis-max",
          600_000,
          1_000,
          1_209_600_000,
          "How long a node without a leader keeps accepting the tokens and roles that it "
              + "last knew. A larger value lets a revoked token work longer on a partitioned "
              + "node. A smaller value ends stale reads and locally buffered writes sooner.");

  public static final Setting<Boolean> INSECURE =
      Setting.flag(
          "insecure",
          "Allow listening on non-loopback addresses without TLS. Anyone who can reach the "
              + "client or Raft address then has full access to the cluster.");

  public static final Setting<String> TLS_CERTIFICATE =
      Setting.text(
          "tls-certificate",
          "",
          "The PEM file with this node's certificate chain. Set it together with tls-key "
              + "and tls-ca to enable mutual TLS.");

  public static final Setting<String> TLS_KEY =
      Setting.text(
          "tls-key", "", "The PEM file with the private key (PKCS#8) for tls-certificate.");

  public static final Setting<String> TLS_CA =
      Setting.text(
          "tls-ca",
          "",
          "The PEM file with the certificate authorities that sign node and client "
              + "certificates. Every node and gRPC client must present such a certificate (mutual"
              + " TLS). The files in tls-ca, tls-certificate and tls-key are reloaded when they "
              + "change.");

  public static final Setting<List<String>> TLS_NODE_NAMES =
      Setting.list(
          "tls-node-names",
          "Comma-separated certificate names that identify nodes. Each node's certificate, "
              + "and no client's, must have one of them as a subject alternative name (DNS, IP or"
              + " URI) or common name. Only nodes may use the Raft port and read snapshot files. "
              + "If the list is empty, every certificate signed by tls-ca has full access.");

  public static final Setting<List<String>> TLS_OPERATOR_NAMES =
      Setting.list(
          "tls-operator-names",
          "Comma-separated certificate names (subject alternative or common names) that "
              + "identify operators. Only operators and nodes may administer the cluster, for "
              + "example change members, transfer leadership or take snapshots. This setting "
              + "requires tls-node-names.");

  public static final Setting<Long> ELECTION_TIMEOUT_MIN_MILLIS =
      Setting.number(
          "election-timeout-min-millis",
          200,
          50,
          60_000,
          "The minimum of the randomized election timeout: how long a follower waits for a "
              + "silent leader before it starts an election. A value that is too small causes "
              + "needless elections on busy machines. One that is too large lengthens the outage "
              + "after the leader's machine crashes.");

  public static final Setting<Long> ELECTION_TIMEOUT_MAX_MILLIS =
      Setting.number(
          "election-timeout-max-millis",
          400,
          100,
          120_000,
          "The maximum of the randomized election timeout. It also determines how soon a "
              + "leader without a quorum steps down. It must be at least 1.5 times "
              + "election-timeout-min-millis.");

  public static final Setting<Long> WRITE_TIMEOUT_MILLIS =
      Setting.number(
          "write-timeout-millis",
          2_000,
          200,
          60_000,
          "How long the leader waits for a proposed write to commit before it responds with"
              + " OUTCOME_UNKNOWN.");

  public static final Setting<Long> RECORDS_IN_FLIGHT_MAX =
      Setting.number(
          "records-in-flight-max",
          2,
          1,
          64,
          "The maximum number of Raft log records that the leader replicates concurrently. "
              + "Below the limit a command is proposed immediately; at the limit commands are "
              + "batched into the next record. A value that is too large produces many small "
              + "records, which cost as much as large ones.");

  public static final Setting<Long> RECORD_BYTES_MAX =
      Setting.number(
          "record-bytes-max",
          1_048_576,
          65_536,
          1_048_576,
          "The maximum size of a batch of commands in one Raft log record. A larger single "
              + "command (at most 2 MiB) gets its own record.");

  public static final Setting<Long> PENDING_BYTES_MAX =
      Setting.number(
          "pending-bytes-max",
          67_108_864,
          4_194_304,
          1_073_741_824,
          "The maximum total size of the commands that are queued or being replicated on "
              + "the leader. Requests are rejected with OVERLOADED in stages: task submissions at"
              + " half of this size, other calls at nine tenths, and lease renewals and "
              + "completions at the full size.");

  public static final Setting<Long> SNAPSHOT_LOG_BYTES =
      Setting.number(
          "snapshot-log-bytes",
          67_108_864,
          4_096,
          4_294_967_296L,
          "The maximum growth of the Raft log before the node starts a snapshot, which "
              + "allows log compaction. A value that is too small causes constant snapshot "
              + "writing. One that is too large slows restarts and uses more disk space.");

  public static final Setting<Long> SNAPSHOT_BYTES_PER_SECOND =
      Setting.number(
          "snapshot-bytes-per-second",
          67_108_864,
          1_048_576,
          10_000_000_000L,
          "The rate limit for writing snapshots, which leaves disk bandwidth for the Raft "
              + "log. The node exceeds it when it needs a snapshot urgently to free memory.");

  public static final Setting<Long> SCRUB_BYTES_PER_SECOND =
      Setting.number(
          "scrub-bytes-per-second",
          4_194_304,
          0,
          10_000_000_000L,
          "The rate at which the background scrub reads snapshot files to find and repair"
              + " corruption. A lower rate leaves corruption undetected for longer, and a higher"
              + " rate takes disk bandwidth from requests. A value of 0 turns the scrub off.");

  public static final Setting<Long> LOG_ENTRIES_KEPT =
      Setting.number(
          "log-entries-kept",
          20_000,
          0,
          10_000_000,
          WITHOUT_EFFECT
              + " The Raft log is retained back to the older of the two newest snapshots, so "
              + "snapshot-log-bytes controls its size.");

  public static final Setting<Long> DISK_FREE_BYTES_MIN =
      Setting.number(
          "disk-free-bytes-min",
          268_435_456,
          0,
          1_000_000_000_000L,
          "The free disk space below which the leader rejects new work with DISK_LOW. Task "
              + "completions, lease renewals and reads continue.");

  public static final Setting<Long> OVERLOAD_ITEMS =
      Setting.number(
          "overload-items",
          1_500,
          1,
          1_000_000_000,
          "The sustained backlog of uncommitted writes, in request items or kilobytes, at "
              + "which the leader is overloaded and throttles low-criticality queues and agents. "
              + "A value that is too small throttles them needlessly. One that is too large lets "
              + "them delay more critical work.");

  public static final Setting<Long> FAILOVER_OBJECTIVE_MILLIS =
      Setting.number(
          "failover-objective-millis",
          3_000,
          1,
          86_400_000,
          "The recovery time objective for the loss of a leader. A failover that takes "
              + "longer is reported as an incident that missed its objective. This setting does "
              + "not change how fast failover is.");

  public static final Setting<Long> RECOVERY_OBJECTIVE_MILLIS =
      Setting.number(
          "recovery-objective-millis",
          30_000,
          1,
          86_400_000,
          "The recovery time objective for incidents other than the loss of a leader, such "
              + "as a lost node or agent. An incident that takes longer is reported as having "
              + "missed its objective.");

  public static final Setting<Long> APART_AFTER_MILLIS =
      Setting.number(
          "apart-after-millis",
          2_000,
          100,
          3_600_000,
          "How long a node must be unable to reach a majority before it assumes a network "
              + "partition. It then buffers locally the writes that allow this (--apart). A value"
              + " that is too small makes nodes buffer writes during ordinary elections.");

  public static final Setting<Long> APART_BYTES_MAX =
      Setting.number(
          "apart-bytes-max",
          192 << 20,
          1 << 10,
          1L << 40,
          "The maximum size of the writes that a node buffers, on disk and in its heap, "
              + "during a network partition. Further writes are rejected with LIMIT_REACHED.");

  public static final Setting<Long> APART_MILLIS_MAX =
      Setting.number(
          "apart-millis-max",
          86_400_000,
          0,
          604_800_000,
          "How long a node continues to accept writes for local buffering during a network "
              + "partition. A value of 0 disables buffering. Writes that were already accepted "
              + "are kept until they are merged.");

  public static final Setting<Long> STREAMS_MAX =
      Setting.number(
          "streams-max",
          20_000,
          1,
          1_000_000,
          "The maximum number of streams (such as task, message and watch streams) that a node"
              + " serves concurrently. Further streams are rejected with LIMIT_REACHED.");

  public static final Setting<Long> FEATURE_LEVEL_RAISE_MILLIS =
      Setting.number(
          "feature-level-raise-millis",
          86_400_000,
          0,
          31_536_000_000L,
          "How long after all nodes are upgraded the cluster automatically raises its "
              + "feature level, which enables the new build's features. Until then you can roll "
              + "back to the old build. With 0, only 'caxton cluster raise-level' raises the "
              + "level.");

  public static final Setting<Long> IDLE_QUEUE_RETENTION_MILLIS =
      retention(
          "idle-queue-retention-millis",
          "How long an empty queue with no configured defaults is kept before it is deleted"
              + " together with its counters.");

  public static final Setting<Long> GONE_AGENT_RETENTION_MILLIS =
      retention(
          "gone-agent-retention-millis",
          "How long the record of an agent that left or was lost is kept, if the agent has "
              + "no journal, checkpoints or messages.");

  public static final Setting<Long> ENDED_SCHEDULE_RETENTION_MILLIS =
      retention(
          "ended-schedule-retention-millis",
          "How long a schedule is kept after it has ended. Once it is deleted, 'caxton "
              + "schedule put' starts it again from scratch.");

  public static final Setting<Boolean> EXIT_WITH_STDIN =
      Setting.flag(
          "exit-with-stdin",
          "Stop the node when its standard input is closed. Use this for a server that must"
              + " not outlive the program that started it.");

  public static final Setting<Boolean> TEST_MODE =
      Setting.flag(
          "test-mode",
          "Run a disposable single node whose clock clients can advance, a"
              + "s 'caxton dev --test-mode' does. Nothing is stored durably, and "
              + "data-dir must be empty. Never use this in production.");

  private static final List<Setting<?>> ALL = collect();

  private Settings() {}

  /** No shell looks at a settings file: these would make a folder of that very name. */
  private static Path folder(String text) {
    if (text.isEmpty() || text.startsWith("~") || text.startsWith("$") || text.contains("${")) {
      throw new IllegalArgumentException(
          "must be a non-empty, literal path: ~ and $ are not expanded");
    }
    return Path.of(text);
  }

  private static Setting<Long> retention(String name, String meaning) {
    return Setting.number(
        name,
        604_800_000,
        0,
        31_536_000_000L,
        meaning
            + " A value of 0 disables deletion. The leader's value applies, so set the same"
            + " value on all nodes.");
  }

  public static List<Setting<?>> all() {
    return ALL;
  }

  private static List<Setting<?>> collect() {
    return Arrays.stream(Settings.class.getDeclaredFields())
        .filter(f -> Modifier.isPublic(f.getModifiers()) && f.getType() == Setting.class)
        .<Setting<?>>map(
            f -> {
              try {
                return (Setting<?>) f.get(null);
              } catch (IllegalAccessException e) {
                throw new IllegalStateException(e);
              }
            })
        .toList();
  }
}
