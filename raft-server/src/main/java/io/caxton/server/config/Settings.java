package io.caxton.server.config;

import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/** Every setting of a server, in the order people read them. */
public final class Settings {
  /** Begins the meaning of a setting that nothing reads. */
  static final String WITHOUT_EFFECT =
      "Without effect; accepted so that configurations that have it go on working.";

  public static final Setting<String> NODE_ID =
      new Setting<>(
          "node-id", "n1", NodeId::check, "This node's id, never reused after a lost disk.");

  public static final Setting<Path> DATA_DIR =
      new Setting<>(
          "data-dir",
          "caxton-data",
          Settings::folder,
          "Where this node keeps its log and snapshots. One node, one directory, one disk.");

  public static final Setting<List<Peer>> PEERS =
      new Setting<>(
          "peers",
          "n1=127.0.0.1:7001/127.0.0.1:7101",
          Peer::parseList,
          "The members of a new cluster: id=clientHost:port/raftHost:port,… Used at bootstrap;"
              + " later the replicated membership counts, and this list serves to find members that"
              + " have new addresses.");

  public static final Setting<Boolean> BOOTSTRAP =
      Setting.flag(
          "bootstrap",
          "Allow an empty data directory to form the new cluster of --peers. Give it to each node"
              + " at its first start only: without it an empty directory is refused, because a node"
              + " that lost its disk must not vote.");

  public static final Setting<Boolean> JOIN =
      Setting.flag(
          "join",
          "Start an empty data directory as a listener under a new node id; the cluster then adds"
              + " it with 'caxton cluster join'.");

  public static final Setting<String> CLUSTER_NAME =
      Setting.text(
          "cluster-name",
          "caxton",
          "Names the cluster; nodes of differently named clusters refuse each other.");

  public static final Setting<HostPort> CLIENT_ADDRESS =
      Setting.address(
          "client-address",
          "127.0.0.1:7001",
          "Where this node serves the gRPC API. Other than loopback needs TLS or --insecure.");

  public static final Setting<HostPort> RAFT_ADDRESS =
      Setting.address(
          "raft-address", "127.0.0.1:7101", "Where this node speaks Raft with its peers.");

  public static final Setting<HostPort> ADMIN_ADDRESS =
      Setting.address(
          "admin-address",
          "127.0.0.1:0",
          "Where the console, the API as HTTP and JSON, and /metrics for Prometheus are served;"
              + " port 0 picks a free one and logs it. Other than loopback needs admin-tls, or"
              + " --insecure for /metrics alone.");

  public static final Setting<Boolean> ADMIN_TLS =
      Setting.flag(
          "admin-tls",
          "Serve admin-address with TLS, by the files of tls-certificate. Callers show a"
              + " certificate of tls-ca or the token.");

  public static final Setting<String> ADMIN_TOKEN_FILE =
      Setting.text(
          "admin-token-file",
          "",
          "A file with a secret of 16 characters or more, for callers of admin-address that have no"
              + " certificate; read at the start.");

  public static final Setting<Boolean> INSECURE =
      Setting.flag(
          "insecure",
          "Allow other addresses than loopback without TLS. Whoever reaches them can do"
              + " everything.");

  public static final Setting<String> TLS_CERTIFICATE =
      Setting.text(
          "tls-certificate", "", "PEM file of this node's certificate chain; empty means no TLS.");

  public static final Setting<String> TLS_KEY =
      Setting.text("tls-key", "", "PEM file of the certificate's private key (PKCS#8).");

  public static final Setting<String> TLS_CA =
      Setting.text(
          "tls-ca",
          "",
          "PEM file of the authorities that signed the nodes' and the clients' certificates: with"
              + " TLS everybody must show one (mutual TLS). All three files are read again when"
              + " they change.");

  public static final Setting<List<String>> TLS_NODE_NAMES =
      Setting.list(
          "tls-node-names",
          "Names of which every node's certificate bears one, as alternative name (DNS, IP, URI) or"
              + " common name, and no other's does. Separated by commas. Only they may speak Raft"
              + " and read snapshots. Empty: whoever has a certificate can do everything.");

  public static final Setting<List<String>> TLS_OPERATOR_NAMES =
      Setting.list(
          "tls-operator-names",
          "Names, as in tls-node-names, of those who may change the members, move leadership and"
              + " take snapshots besides the nodes.");

  public static final Setting<Long> ELECTION_TIMEOUT_MIN_MILLIS =
      Setting.number(
          "election-timeout-min-millis",
          200,
          50,
          60_000,
          "A follower that hears nothing for this long may stand for election. Too small: false"
              + " elections when a machine is busy. Too big: long outages after a machine's"
              + " crash.");

  public static final Setting<Long> ELECTION_TIMEOUT_MAX_MILLIS =
      Setting.number(
          "election-timeout-max-millis",
          400,
          100,
          120_000,
          "Upper end of the random election timeout; also after how long a leader without a quorum"
              + " steps down. At least 1.5 times the minimum.");

  public static final Setting<Long> WRITE_TIMEOUT_MILLIS =
      Setting.number(
          "write-timeout-millis",
          2_000,
          200,
          60_000,
          "After how long an unanswered write is answered with OUTCOME_UNKNOWN.");

  public static final Setting<Long> RECORDS_IN_FLIGHT_MAX =
      Setting.number(
          "records-in-flight-max",
          2,
          1,
          64,
          "Log records under way at once; while fewer are, a command is proposed at once, else it"
              + " waits for company. Too big: small records, which cost as much as big ones.");

  public static final Setting<Long> RECORD_BYTES_MAX =
      Setting.number(
          "record-bytes-max",
          1_048_576,
          65_536,
          1_048_576,
          "Commands are gathered into one record up to this size; a larger single command (at most"
              + " 2 MiB) makes a record of its own.");

  public static final Setting<Long> PENDING_BYTES_MAX =
      Setting.number(
          "pending-bytes-max",
          67_108_864,
          4_194_304,
          1_073_741_824,
          "Commands waiting or under way before new ones are refused with OVERLOADED: submits at"
              + " half of it, other calls at nine tenths, renewals and completions at all of it.");

  public static final Setting<Long> SNAPSHOT_LOG_BYTES =
      Setting.number(
          "snapshot-log-bytes",
          67_108_864,
          65_536,
          4_294_967_296L,
          "A snapshot is begun after this many bytes of log at the latest. Too small: constant"
              + " writing. Too big: long restarts, much disk.");

  public static final Setting<Long> SNAPSHOT_BYTES_PER_SECOND =
      Setting.number(
          "snapshot-bytes-per-second",
          67_108_864,
          1_048_576,
          10_000_000_000L,
          "How fast a snapshot may be written, so that the log keeps its share of the disk.");

  public static final Setting<Long> LOG_ENTRIES_KEPT =
      Setting.number(
          "log-entries-kept",
          20_000,
          0,
          10_000_000,
          WITHOUT_EFFECT
              + " The log is kept from the older of the two newest snapshots on, which bounds it by"
              + " bytes (snapshot-log-bytes); entries may have 1 MiB each.");

  public static final Setting<Long> DISK_FREE_BYTES_MIN =
      Setting.number(
          "disk-free-bytes-min",
          268_435_456,
          0,
          1_000_000_000_000L,
          "Below this free space the leader refuses new work with DISK_LOW; completions, renewals"
              + " and reads go on.");

  public static final Setting<Long> OVERLOAD_ITEMS =
      Setting.number(
          "overload-items",
          1_500,
          1,
          1_000_000_000,
          "The leader is overloaded while so many items or kilobytes keep waiting for the log. Too"
              + " small: queues and agents of low criticality wait for nothing; too big: the others"
              + " wait with them.");

  public static final Setting<Long> FAILOVER_OBJECTIVE_MILLIS =
      Setting.number(
          "failover-objective-millis",
          3_000,
          1,
          86_400_000,
          "What the loss of a leader may take; incidents are held against it.");

  public static final Setting<Long> RECOVERY_OBJECTIVE_MILLIS =
      Setting.number(
          "recovery-objective-millis",
          30_000,
          1,
          86_400_000,
          "What every other kind of incident may take.");

  public static final Setting<Long> APART_AFTER_MILLIS =
      Setting.number(
          "apart-after-millis",
          2_000,
          100,
          3_600_000,
          "So long without a majority, and a node keeps the updates that allow it. Too short: it"
              + " does so in elections.");

  public static final Setting<Long> APART_BYTES_MAX =
      Setting.number(
          "apart-bytes-max",
          192 << 20,
          1 << 10,
          1L << 40,
          "What a node that is apart keeps on disk, and in its heap; then it refuses with"
              + " LIMIT_REACHED.");

  public static final Setting<Long> APART_MILLIS_MAX =
      Setting.number(
          "apart-millis-max",
          86_400_000,
          0,
          604_800_000,
          "For how long it takes such updates; 0: never. What it has taken is kept until it is"
              + " merged.");

  public static final Setting<Long> STREAMS_MAX =
      Setting.number(
          "streams-max",
          20_000,
          1,
          1_000_000,
          "Watch and grant streams a node serves at once; more are refused with LIMIT_REACHED.");

  public static final Setting<Long> FEATURE_LEVEL_RAISE_MILLIS =
      Setting.number(
          "feature-level-raise-millis",
          86_400_000,
          0,
          31_536_000_000L,
          "After an upgrade of all nodes the cluster's feature level rises by itself when so much"
              + " time has passed; until then the old build can be started again. 0: only by"
              + " 'caxton cluster raise-level'.");

  public static final Setting<Long> IDLE_QUEUE_RETENTION_MILLIS =
      retention(
          "idle-queue-retention-millis",
          "How long a queue is kept that is empty and has no defaults; its totals go with it.");

  public static final Setting<Long> GONE_AGENT_RETENTION_MILLIS =
      retention(
          "gone-agent-retention-millis",
          "How long an agent is kept that left or was lost, and has no journal, checkpoints or"
              + " messages.");

  public static final Setting<Long> ENDED_SCHEDULE_RETENTION_MILLIS =
      retention(
          "ended-schedule-retention-millis",
          "How long a schedule is kept that has ended: 'put' begins it anew.");

  public static final Setting<Boolean> EXIT_WITH_STDIN =
      Setting.flag(
          "exit-with-stdin",
          "Stop when standard input ends: for a server that must not outlive the program that"
              + " started it.");

  private static final List<Setting<?>> ALL = collect();

  private Settings() {}

  /** No shell looks at a settings file: these would make a folder of that very name. */
  private static Path folder(String text) {
    if (text.isEmpty() || text.startsWith("~") || text.startsWith("$") || text.contains("${")) {
      throw new IllegalArgumentException("must be a whole path: nothing replaces ~ and $ here");
    }
    return Path.of(text);
  }

  private static Setting<Long> retention(String name, String meaning) {
    return Setting.number(
        name,
        604_800_000,
        0,
        31_536_000_000L,
        meaning + " 0: for ever. The leader's value counts: give all nodes the same.");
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
