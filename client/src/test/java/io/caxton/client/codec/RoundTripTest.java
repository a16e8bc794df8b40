package io.caxton.client.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RoundTripTest {
  private static final Codec JSON = Codec.json();

  static class Payment {}

  static final class Refund extends Payment {}

  static final class Auction {
    Queue<Integer> bids = new PriorityQueue<>(Comparator.reverseOrder());
  }

  sealed interface Node {}

  enum Pay implements Node {
    FAILED
  }

  enum Ship implements Node {
    FAILED,
    SENT
  }

  record Price(long cents) implements Node {
    Price {
      cents *= 100;
    }
  }

  record Paid(Payment payment) implements Node {}

  record Bids(SortedSet<Integer> amounts) implements Node {}

  record Numbers(long whole, double wide, float narrow, BigDecimal exact) implements Node {}

  record Texts(String text, UUID id, ZonedDateTime at, Duration took, YearMonth month)
      implements Node {}

  record Branch(List<Node> list, Set<Node> set, Map<Node, Optional<Node>> map) implements Node {}

  private static final class Generator {
    final Random random;
    boolean lossy;

    Generator(long seed) {
      random = new Random(seed);
    }

    Node node(int depth) {
      if (random.nextInt(30) == 0) {
        lossy = true;
        return List.of(
                Ship.FAILED,
                new Price(1),
                new Paid(new Refund()),
                new Bids(new TreeSet<>(Comparator.reverseOrder())))
            .get(random.nextInt(4));
      }
      long bits = random.nextLong();
      return switch (random.nextInt(depth == 0 ? 3 : 6)) {
        case 0 -> random.nextBoolean() ? Pay.FAILED : Ship.SENT;
        case 1 ->
            new Numbers(
                bits,
                Double.longBitsToDouble(bits),
                Float.intBitsToFloat((int) bits),
                BigDecimal.valueOf(bits, random.nextInt(-30, 30)));
        case 2 ->
            new Texts(
                new String(random.ints(3, 0, 0x11000).toArray(), 0, 3),
                new UUID(bits, ~bits),
                Instant.ofEpochMilli(bits >> 20).atZone(ZoneId.of("Europe/Berlin")),
                Duration.ofNanos(bits),
                YearMonth.of(random.nextInt(10_000), 1));
        default ->
            new Branch(
                nodes(depth),
                new HashSet<>(nodes(depth)),
                Map.of(node(0), Optional.of(node(depth - 1))));
      };
    }

    List<Node> nodes(int depth) {
      return Stream.generate(() -> node(depth - 1)).limit(random.nextInt(3)).toList();
    }
  }

  private static Object stored(Object value, Type type) {
    return JSON.decode(JSON.encode(value, type), type);
  }

  private static Object read(String json, Type type) {
    return JSON.decode(json.replace('\'', '"').getBytes(UTF_8), type);
  }

  @Test
  void shouldRejectExactlyTheGeneratedValuesThatWouldChange() {
    for (int seed = 0; seed < Integer.getInteger("caxton.codec.seeds", 500); seed++) {
      Generator generator = new Generator(seed);
      Node value = generator.node(3);
      if (generator.lossy) {
        assertThatThrownBy(() -> stored(value, Node.class), "seed %d", seed)
            .hasMessageContaining("would be read back");
      } else {
        assertThat(stored(value, Node.class)).as("seed %d", seed).isEqualTo(value);
      }
    }
  }

  @Test
  void shouldNameTheFieldAndTheRemedy() {
    assertThatThrownBy(
            () -> stored(List.of(new Paid(new Refund())), new TypeRef<List<Node>>() {}.type()))
        .hasMessageStartingWith("$[0].payment: a Refund would be read back as a Payment. Declare");
    assertThatThrownBy(() -> stored(Ship.FAILED, Node.class))
        .hasMessageContainingAll("Pay.FAILED", "@JsonName");
    assertThatThrownBy(() -> stored(new PriorityQueue<Long>(), Queue.class))
        .hasMessageContaining("without its ordering");
  }

  @Test
  void shouldKeepTheComparatorOfAFieldInitializer() {
    Auction auction = new Auction();
    auction.bids.addAll(List.of(10, 50, 30));
    Auction read = (Auction) stored(auction, Auction.class);
    read.bids.add(70);
    assertThat(read.bids.peek()).isEqualTo(70);
  }

  @SuppressWarnings("serial")
  public static final class Page extends ArrayList<String> {
    final Object lock = new Object();
    String next;
  }

  @Test
  void shouldRejectACollectionThatWouldLoseItsOwnField() {
    Page page = new Page();
    page.add("item");
    assertThat(stored(page, Page.class)).isEqualTo(page);
    page.next = "cursor";
    assertThatThrownBy(() -> stored(page, Page.class))
        .hasMessageStartingWith("$.next: cursor would be read back as null");
  }

  sealed interface Result<T> {}

  record One<T>(T value) implements Result<T> {}

  record Many<E>(List<E> values) implements Result<List<E>> {}

  @Test
  void shouldReadASubtypeWhoseSiblingNeedsOtherTypeArguments() {
    One<BigDecimal> one = new One<>(new BigDecimal("19.90"));
    assertThat(stored(one, new TypeRef<Result<BigDecimal>>() {}.type())).isEqualTo(one);
    Many<BigDecimal> many = new Many<>(List.of(BigDecimal.TEN));
    assertThat(stored(many, new TypeRef<Result<List<BigDecimal>>>() {}.type())).isEqualTo(many);
  }

  @Test
  void shouldStillConvertUntypedValues() {
    assertThat(stored(List.of(1, Ship.FAILED, new Refund()), List.class))
        .isEqualTo(List.of(1L, "FAILED", Map.of()));
    assertThat(stored(Set.of(new Numbers(1, 2, 2, null), new Numbers(2, 1, 1, null)), Set.class))
        .isInstanceOf(Set.class);
  }

  @Test
  void shouldNotGuessAtMalformedText() {
    assertThat(read("'en_US'", Locale.class)).isEqualTo(Locale.US);
    for (Locale locale : List.of(Locale.ROOT, Locale.of("ja", "JP", "JP"), Locale.TAIWAN)) {
      assertThat(stored(locale, Locale.class)).isEqualTo(locale);
    }
    assertThatThrownBy(() -> read("'en US'", Locale.class)).isInstanceOf(DecodeException.class);
    assertThatThrownBy(() -> read("'1-2-3-4-5'", UUID.class)).isInstanceOf(DecodeException.class);
    assertThatThrownBy(() -> read("{'1':1,'1.0':2}", new TypeRef<Map<Long, Long>>() {}.type()))
        .hasMessageContaining("same key");
  }

  @Test
  void shouldReadWhatPythonAdds() {
    assertThat(read("{'cents' \t :1,'$python' \t :{}}", Price.class)).isEqualTo(new Price(1));
    assertThat(read("{'$python':1}", Object.class)).isEqualTo(Map.of("$python", 1L));
    assertThat(read("'1970-01-01T01:00:00+01:00[Europe/Berlin]'", Instant.class))
        .isEqualTo(Instant.EPOCH);
  }
}
