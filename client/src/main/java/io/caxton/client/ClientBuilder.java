package io.caxton.client;

import io.caxton.client.call.Calls;
import io.caxton.client.codec.PayloadCodec;
import io.caxton.client.node.ClientConfig;
import io.caxton.client.node.ClientEnvironment;
import io.caxton.client.node.SystemTimer;
import io.caxton.client.node.TokenCredentials;
import io.caxton.client.node.TokenSource;
import io.caxton.client.store.ObjectStore;
import io.caxton.client.store.References;
import io.caxton.tls.PemFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Builds a {@link CaxtonClient}. Connection settings default to the {@link #environment}. */
public final class ClientBuilder {
  private final List<String> addresses = new ArrayList<>();
  private boolean addressesGiven;
  private ClientEnvironment environment = new ClientEnvironment(System.getenv());
  private Supplier<String> fleet = () -> environment.fleet();
  private String clientName = "java pid " + ProcessHandle.current().pid();
  private Duration callTimeout = Duration.ofSeconds(30);
  private Duration tryTimeout = Duration.ofSeconds(1);
  private Duration silence = Duration.ofMillis(250);
  private Duration sessionTimeout = Duration.ofMinutes(10);
  private boolean gather = true;
  private int callsInFlight = 3;
  private int itemsWaitingMax = 100_000;
  private boolean blockWhenFull = true;
  private References references = References.NONE;
  private Optional<TlsFiles> tls = Optional.empty();
  private Supplier<Optional<TokenSource>> token = () -> environment.token();
  private boolean plaintextToken;
  private Supplier<Optional<PayloadCodec>> payloadCodec = () -> environment.payloadCodec();
  private Optional<Executor> callbackExecutor = Optional.empty();
  private Optional<Supplier<List<String>>> discovery = Optional.empty();

  ClientBuilder() {}

  /**
   * Replaces the process's environment as the source of CAXTON_ADDRESSES, CAXTON_FLEET and the
   * token and TLS variables. With an empty map, the client uses only what is set on this builder.
   */
  public ClientBuilder environment(Map<String, String> variables) {
    environment = new ClientEnvironment(variables);
    return this;
  }

  /**
   * host:port of the client API of any of the nodes, port 7001 unless named; one string may hold
   * several, separated by commas. Nodes not named are found through these. The default is
   * CAXTON_ADDRESSES, or 127.0.0.1:7001.
   */
  public ClientBuilder addresses(String... hostPorts) {
    return addresses(Arrays.asList(hostPorts));
  }

  /** See {@link #addresses(String...)}. */
  public ClientBuilder addresses(Collection<String> hostPorts) {
    addresses.addAll(hostPorts);
    addressesGiven = true;
    return this;
  }

  /**
   * Is asked for further addresses once a second while a call looks for the leader, so that a
   * program finds a cluster that has moved or was restored elsewhere. It may block and throw.
   */
  public ClientBuilder discovery(Supplier<List<String>> hostPorts) {
    discovery = Optional.of(hostPorts);
    return this;
  }

  /**
   * The fleet that {@link CaxtonClient}'s own calls work in. The default is CAXTON_FLEET, or
   * "default".
   */
  public ClientBuilder fleet(String name) {
    fleet = () -> name;
    return this;
  }

  /** For people, shown in listings of sessions. */
  public ClientBuilder clientName(String name) {
    clientName = name;
    return this;
  }

  /**
   * How long a call may take with all its tries, 30 s unless set; waits that the call asks for
   * (claim, await) come on top. Too small: an ordinary election fails calls. Too big: a caller
   * learns late that there is no cluster.
   */
  public ClientBuilder callTimeout(Duration timeout) {
    callTimeout = timeout;
    return this;
  }

  /**
   * How long one try may take, 1 s unless set; it doubles with each try that timed out. Too small:
   * a busy leader is asked the same thing again and again. Too big: an answer that was lost is
   * asked for again late.
   */
  public ClientBuilder tryTimeout(Duration timeout) {
    tryTimeout = timeout;
    return this;
  }

  /**
   * When a leader that owes answers has said nothing for so long, 250 ms unless set, the other
   * nodes are asked who leads. Too small: pauses of a busy leader cause needless questions. Too
   * big: a leader that hangs without closing its connections is noticed late.
   */
  public ClientBuilder silence(Duration timeout) {
    silence = timeout;
    return this;
  }

  /**
   * Cluster time without any call after which the cluster may forget this client's session, 10 min
   * unless set. The client keeps it alive while it can. An outage of this client longer than this
   * makes its unanswered calls {@link OutcomeUnknown}.
   */
  public ClientBuilder sessionTimeout(Duration timeout) {
    sessionTimeout = timeout;
    return this;
  }

  /**
   * False: each item is a wire call of its own, and leaves at once. True unless set: items of one
   * kind share calls. Where they come one after the other, one waits up to 4 ms for the next, which
   * halves what they cost the cluster; who sends one at a time never waits.
   */
  public ClientBuilder gather(boolean on) {
    gather = on;
    return this;
  }

  /**
   * While a wire call of a kind is under way, further items wait and go together in the next one;
   * when many wait (half as many as are under way, or 16 once no call has left for 50 ms), further
   * calls leave beside it until so many, 3 unless set, are under way. Too small: the cluster idles
   * between calls. Too big: calls carry few items and each item costs more. Without gathering it
   * does not apply.
   */
  public ClientBuilder callsInFlight(int calls) {
    callsInFlight = calls;
    return this;
  }

  /** Items without an answer that the client holds, 100 000 unless set; see {@link #whenFull}. */
  public ClientBuilder itemsWaitingMax(int items) {
    itemsWaitingMax = items;
    return this;
  }

  /** What a caller meets at {@link #itemsWaitingMax}; BLOCK unless set. */
  public ClientBuilder whenFull(WhenFull what) {
    blockWhenFull = what == WhenFull.BLOCK;
    return this;
  }

  /** Encrypts the connections. The default comes from CAXTON_TLS_CA and the other TLS variables. */
  public ClientBuilder tls(TlsFiles files) {
    tls = Optional.of(files);
    return this;
  }

  /**
   * Authenticates with an API token, which needs {@link #tls} unless the addresses are loopback
   * addresses. The default comes from CAXTON_TOKEN or CAXTON_TOKEN_FILE.
   */
  public ClientBuilder token(String secret) {
    Objects.requireNonNull(secret, "the token is null");
    token = () -> Optional.of(TokenSource.of(secret));
    return this;
  }

  /**
   * Like {@link #token}, with a file that is read again every five seconds and whenever the cluster
   * rejects the token.
   */
  public ClientBuilder tokenFile(Path file) {
    token = () -> Optional.of(TokenSource.in(file));
    return this;
  }

  /** Sends no token, even if the environment has one. */
  public ClientBuilder withoutToken() {
    token = Optional::empty;
    return this;
  }

  /**
   * Sends the token to other machines without TLS, like CAXTON_TOKEN_PLAINTEXT=true. Use it only if
   * the network is encrypted in another way, such as by a service mesh.
   */
  public ClientBuilder allowPlaintextToken() {
    plaintextToken = true;
    return this;
  }

  /**
   * Completes futures there instead of on the network thread: one hand-over for each answer from
   * the wire, not for each item. Needed only if what depends on the futures blocks.
   */
  public ClientBuilder callbackExecutor(Executor executor) {
    callbackExecutor = Optional.of(executor);
    return this;
  }

  /**
   * Payloads, results, messages, events and states of more than these bytes, 256 to 65 536, go to
   * the store: a call that brings one waits for that. Handlers, {@link Tasks#get(String)} and
   * {@link Tasks#await} are given the bytes; other reads the reference, for {@link
   * CaxtonClient#references}.
   */
  public ClientBuilder store(ObjectStore store, int aboveBytes) {
    references = References.in(store, aboveBytes);
    return this;
  }

  /** Encrypts all values. The default is AES-GCM if CAXTON_ENCRYPTION_KEY_FILE is set. */
  public ClientBuilder payloadCodec(PayloadCodec codec) {
    Objects.requireNonNull(codec, "the codec is null");
    payloadCodec = () -> Optional.of(codec);
    return this;
  }

  /** Starts to connect and returns at once; calls wait for the connection. */
  public CaxtonClient build() {
    // An invalid value must not wait for the first replay.
    new ClientEnvironment(System.getenv()).allowsLostChanges();
    return new CaxtonClient(new Calls(config(), new SystemTimer(), CaxtonException::of));
  }

  ClientConfig config() {
    Optional<PemFiles> pemFiles =
        environment.tls(
            tls.map(files -> new PemFiles(files.trusted(), files.own(), files.ownKey())));
    return new ClientConfig(
        addressesGiven ? addresses : environment.addresses().orElse(List.of("127.0.0.1:7001")),
        fleet.get(),
        clientName,
        callTimeout,
        tryTimeout,
        silence,
        sessionTimeout,
        gather,
        callsInFlight,
        itemsWaitingMax,
        blockWhenFull,
        pemFiles,
        token
            .get()
            .map(
                source ->
                    new TokenCredentials(
                        source,
                        pemFiles.isPresent()
                            || plaintextToken
                            || environment.allowsPlaintextToken())),
        callbackExecutor,
        discovery,
        references.withCodec(payloadCodec.get()));
  }
}
