package io.caxton.client.node;

import io.caxton.client.store.References;
import io.caxton.text.Address;
import io.caxton.tls.PemFiles;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** How a client behaves; its builder says what each knob is for. */
public record ClientConfig(
    List<String> addresses,
    String fleet,
    String clientName,
    Duration callTimeout,
    Duration tryTimeout,
    Duration silence,
    Duration sessionTimeout,
    boolean gather,
    int callsInFlight,
    int itemsWaitingMax,
    boolean blockWhenFull,
    Optional<PemFiles> tls,
    Optional<TokenCredentials> token,
    Optional<Executor> callbackExecutor,
    Optional<Supplier<List<String>>> discovery,
    References references) {
  /** Where a server serves its API unless told otherwise. */
  private static final int PORT = 7_001;

  /** The server's bound on items of one call. */
  public static final int ITEMS_MAX = 1_000;

  /** Where a batch is full, below the server's 2 MiB so that headers never matter. */
  public static final int BATCH_BYTES_MAX = 1 << 20;

  /** The server's bound on one call. */
  public static final int CALL_BYTES_MAX = 2 << 20;

  /** What a server reads of one call at all; above it nobody would say why it was refused. */
  public static final int SENT_BYTES_MAX = 4 << 20;

  /** Answers may be long lists with payloads. */
  static final int ANSWER_BYTES_MAX = 64 << 20;

  public ClientConfig {
    addresses = parse(addresses);
    if (addresses.isEmpty()) {
      throw new IllegalArgumentException("no address given: at least one host:port is needed");
    }
    for (String address : addresses) {
      Optional<String> objection = token.flatMap(credentials -> credentials.objection(address));
      if (objection.isPresent()) {
        throw new IllegalArgumentException(objection.get());
      }
    }
    positive("callTimeout", callTimeout);
    positive("tryTimeout", tryTimeout);
    positive("silence", silence);
    positive("sessionTimeout", sessionTimeout);
    if (callsInFlight < 1) {
      throw new IllegalArgumentException(
          "callsInFlight is " + callsInFlight + ", but must be at least 1");
    }
    if (itemsWaitingMax < 1) {
      throw new IllegalArgumentException(
          "itemsWaitingMax is " + itemsWaitingMax + ", but must be at least 1");
    }
  }

  /** Addresses as people type them. */
  static List<String> parse(List<String> typed) {
    return typed.stream()
        .flatMap(some -> Arrays.stream(some.split("[,;]")))
        .filter(address -> !address.isBlank())
        .map(ClientConfig::address)
        .distinct()
        .toList();
  }

  private static void positive(String name, Duration value) {
    if (value.isNegative() || value.isZero()) {
      throw new IllegalArgumentException(name + " is " + value + ", but must be above zero");
    }
  }

  private static String address(String typed) {
    try {
      return Address.of(typed, PORT);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("address '" + typed.strip() + "' " + e.getMessage(), e);
    }
  }
}
