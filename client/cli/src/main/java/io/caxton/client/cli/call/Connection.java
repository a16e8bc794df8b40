package io.caxton.client.cli.call;

import io.caxton.client.CaxtonClient;
import io.caxton.client.ClientBuilder;
import io.caxton.client.TlsFiles;
import io.caxton.client.cluster.ForegroundNode;
import io.caxton.client.cluster.FreePorts;
import io.caxton.client.cluster.LocalCluster;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.DurationConverter;
import io.caxton.client.console.ExitCode;
import io.caxton.client.node.ClientEnvironment;
import io.caxton.client.store.ObjectStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Which cluster a command talks to, and how: the same options everywhere. */
public final class Connection {
  private final Map<String, String> environment;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec command;

  public Connection() {
    this(System.getenv());
  }

  Connection(Map<String, String> environment) {
    this.environment = environment;
  }

  @Option(
      names = "--addresses",
      paramLabel = "HOST:PORT",
      split = ",",
      description =
          "The client addresses of one or more nodes; the other nodes are discovered. Without this"
              + " option, the command uses --dir if given, then $CAXTON_ADDRESSES, then the cluster"
              + " in .caxton, then 127.0.0.1:7001.")
  private List<String> addresses = List.of();

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      defaultValue = ".caxton",
      description =
          "Connect to the local cluster that 'caxton dev' or 'caxton cluster start' created in this"
              + " folder (default: .caxton).")
  private Path dir;

  @Option(
      names = "--fleet",
      paramLabel = "NAME",
      defaultValue = "default",
      description = "The fleet (namespace) to use (default: $CAXTON_FLEET, or ${DEFAULT-VALUE}).")
  private String fleet;

  @Option(
      names = "--timeout",
      paramLabel = "DURATION",
      defaultValue = "10s",
      converter = DurationConverter.class,
      description =
          "The time limit for each request, including retries (default: ${DEFAULT-VALUE}).")
  private Duration timeout;

  @Mixin private TokenOption token;

  @Option(
      names = "--tls",
      description =
          "Use TLS, and trust the system's certificate authorities. For a private one, use"
              + " --tls-ca.")
  private boolean tls;

  @Option(
      names = "--tls-ca",
      paramLabel = "FILE",
      description =
          "Use TLS, and trust server certificates signed by this certificate authority (PEM;"
              + " default: $CAXTON_TLS_CA).")
  private Path tlsCa;

  @Option(
      names = "--tls-certificate",
      paramLabel = "FILE",
      description =
          "The client's certificate chain for mutual TLS (PEM; default: $CAXTON_TLS_CERTIFICATE).")
  private Path tlsCertificate;

  @Option(
      names = "--tls-key",
      paramLabel = "FILE",
      description =
          "The private key for --tls-certificate (PEM, PKCS#8; default: $CAXTON_TLS_KEY).")
  private Path tlsKey;

  @Option(names = "--json", description = "Print JSON instead of text, for scripts.")
  private boolean json;

  @Option(
      names = "--store",
      paramLabel = "PLACE",
      description =
          "The object store for payloads larger than 64 KiB: a folder, or s3://BUCKET/FOLDER with"
              + " the standard AWS settings (default: none).")
  private String store;

  /** Where large things lie, if that was said. */
  public Optional<ObjectStore> store() throws IOException {
    return store == null ? Optional.empty() : Optional.of(ObjectStore.at(store, Optional.empty()));
  }

  /** The value of {@code --store}. */
  public Optional<String> storePlace() {
    return Optional.ofNullable(store);
  }

  public boolean json() {
    return json;
  }

  public Path dir() {
    return dir;
  }

  public Duration timeout() {
    return timeout;
  }

  /** True if addresses were named: then no local cluster is meant. */
  public boolean remote() {
    return !named().isEmpty();
  }

  /** A client; close it. */
  public CaxtonClient open() throws IOException {
    try {
      ClientBuilder builder = builder();
      requireCluster();
      store().ifPresent(large -> builder.store(large, 64 << 10));
      return builder.build();
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(
          ExitCode.USAGE,
          e.getMessage(),
          "Check --addresses, --store, the token and the TLS options.");
    }
  }

  /** A client's settings as this command line gives them. */
  ClientBuilder builder() throws IOException {
    if (timeout.isZero()) {
      throw new CommandFailure(
          ExitCode.USAGE, "--timeout is 0", "Use a duration above 0, such as 10s.");
    }
    Optional<LocalCluster> local = remote() ? Optional.empty() : LocalCluster.open(dir);
    ClientBuilder builder =
        CaxtonClient.builder()
            .environment(
                local.isPresent() ? ClientEnvironment.withoutTls(environment) : environment)
            .fleet(typed("--fleet") ? fleet : fromEnvironment(ClientEnvironment::fleet))
            .clientName("caxton command, pid " + ProcessHandle.current().pid())
            .callTimeout(timeout);
    local.ifPresent(cluster -> builder.addresses(cluster.addresses()));
    if (remote()) {
      builder.addresses(named());
    }
    if (tls || tlsCa != null || tlsCertificate != null || tlsKey != null) {
      builder.tls(
          new TlsFiles(
              Optional.ofNullable(tlsCa),
              Optional.ofNullable(tlsCertificate),
              Optional.ofNullable(tlsKey)));
    }
    return token.applyTo(builder);
  }

  private void requireCluster() throws IOException {
    if (remote()
        || LocalCluster.open(dir).isPresent()
        || (!typed("--dir") && !FreePorts.isFree(ForegroundNode.PORT))) {
      return;
    }
    throw new CommandFailure(
        ExitCode.UNAVAILABLE,
        "no cluster was found in " + dir + ", and no addresses were given",
        "Start one with 'caxton dev' or 'caxton cluster start', or give --addresses HOST:PORT.");
  }

  private boolean typed(String option) {
    return command.commandLine().getParseResult().hasMatchedOption(option);
  }

  /** What is typed counts before what the environment says. */
  private List<String> named() {
    if (!addresses.isEmpty() || typed("--dir")) {
      return addresses;
    }
    return fromEnvironment(ClientEnvironment::addresses).orElse(List.of());
  }

  private <T> T fromEnvironment(Function<ClientEnvironment, T> setting) {
    try {
      return setting.apply(new ClientEnvironment(environment));
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(ExitCode.USAGE, e.getMessage(), "");
    }
  }
}
