package io.caxton.client.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Date;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonCodecTest {
  private static final Codec JSON = Codec.json();

  enum Size {
    SMALL,
    @JsonName("xl")
    LARGE {}
  }

  record Item(long cents, Optional<Size> size) {
    Item {
      if (cents < 0) {
        throw new IllegalArgumentException("cents must not be negative");
      }
    }
  }

  sealed interface Payment {}

  record Card(String number) implements Payment {}

  @JsonName("cash")
  record Cash() implements Payment {}

  enum Waived implements Payment {
    GIFT
  }

  @JsonIgnoreUnknown("coupon")
  record Order(
      @JsonDefault("[]") List<Item> items,
      Optional<Payment> payment,
      Optional<LocalDate> due,
      @JsonName("retry_count") @JsonDefault("3") int retries) {}

  sealed interface Result<T> {}

  record Ok<T>(List<? extends T> values) implements Result<T> {}

  record Missing<T>() implements Result<T> {}

  record Count(int count) implements Result<Integer> {}

  record Mixed(
      Instant at,
      Duration took,
      ZonedDateTime local,
      UUID id,
      BigDecimal price,
      double ratio,
      char letter,
      OptionalLong limit,
      Map<Integer, EnumSet<Size>> sizes,
      Map<Card, Boolean> cards,
      List<Payment> payments,
      Mixed next) {}

  static final class Plain {
    String name = "x";
    int[] counts = {1};
  }

  private static String encode(Object value) {
    return new String(JSON.encode(value, Object.class), UTF_8).replace('"', '\'');
  }

  private static byte[] bytes(String json) {
    return json.replace('\'', '"').getBytes(UTF_8);
  }

  private static Object decode(String json, Type type) {
    return JSON.decode(bytes(json), type);
  }

  private static void assertRoundTrip(Object value, Type type) {
    assertThat(JSON.<Object>decode(JSON.encode(value, type), type)).isEqualTo(value);
  }

  @Test
  void shouldRoundTripCommonTypes() {
    assertRoundTrip(
        new Mixed(
            Instant.ofEpochSecond(1, 2),
            Duration.ofDays(2),
            ZonedDateTime.parse("2026-03-01T10:00+01:00[Europe/Paris]"),
            new UUID(1, 2),
            new BigDecimal("9.00"),
            Double.NaN,
            '<',
            OptionalLong.of(Long.MAX_VALUE),
            Map.of(7, EnumSet.allOf(Size.class)),
            Map.of(new Card("1"), true),
            List.of(new Card(null), new Cash(), Waived.GIFT),
            null),
        Mixed.class);
    assertRoundTrip(new byte[] {0, -1}, byte[].class);
    assertRoundTrip("whole 😀, half " + "😀".charAt(0), String.class);
    assertRoundTrip(Map.of("id", Long.MAX_VALUE, "rest", List.of(0.5, true, "x")), Object.class);
    assertRoundTrip(null, Void.class);
    assertThat(decode("", Void.class)).isNull();
    assertThat(encode(decode("{'name':'y','counts':[2,3]}", Plain.class)))
        .isEqualTo("{'counts':[2,3],'name':'y'}");
  }

  @Test
  void shouldRoundTripTextThatWasCutInsideACharacter() {
    String half = "😀".substring(0, 1);
    assertRoundTrip(Map.of(half, "cut " + half), new TypeRef<Map<String, String>>() {}.type());
    assertThat(decode("'\\uDE00'", String.class)).isEqualTo("😀".substring(1));
  }

  @Test
  void shouldResolveGenericSubtypes() {
    Type type = new TypeRef<Result<Card>>() {}.type();
    assertRoundTrip(new Ok<>(List.of(new Card("1"))), type);
    assertRoundTrip(new Missing<>(), type);
    assertRoundTrip(new Count(1), new TypeRef<Result<Integer>>() {}.type());
    assertRoundTrip(new Ok<>(List.of("raw")), Result.class);
  }

  @Test
  void shouldSortMapsAndSets() {
    Map<String, Object> map = new LinkedHashMap<>();
    map.put("b", new LinkedHashSet<>(List.of(new Cash(), new Card("1"))));
    map.put("a", List.of(2, 1));
    assertThat(encode(map))
        .isEqualTo("{'a':[2,1],'b':[{'type':'Card','number':'1'},{'type':'cash'}]}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'items':[{'cents':'9'}]} | $.items[0].cents: expected long, but found '9'
          {'items':[{'cents':1.5}]} | $.items[0].cents: expected long, but found 1.5
          {'items':[{'cents':null}]} | $.items[0].cents: expected long, but found null
          {'items':[{'cents':1e99999999}]} | $.items[0].cents: expected long
          {'items':[{}]} | $.items[0].cents: expected long, but the field is missing
          {'items':[{'cent':1}]} | $.items[0].cent: unknown field with the value 1; Item has
          {'items':[{'cents':-1}]} | $.items[0]: the constructor of Item rejected {'cents':-1}: cents
          {'items':[{'cents':1,'size':'S'}]} | $.items[0].size: expected Size, one of [SMALL, xl], but
          {'items':{}} | $.items: expected List<Item>, but found {}
          {'retry_count':2147483648} | $.retry_count: expected int, but found 2147483648
          {'payment':{'type':'Check'}} | $.payment.type: expected a subtype of Payment, one of [Card,
          {'payment':{}} | $.payment.type: expected a subtype of Payment
          {'payment':{'type':'Card','number':1}} | $.payment.number: expected String, but found 1
          {'due':'soon'} | $.due: expected LocalDate, but found 'soon'
          {'due':null,'due':null} | $.due: the field appears twice
          {'due':soon} | $.due: expected Order as JSON, but found malformed JSON
          {} {} | $: expected Order as JSON, but found malformed JSON
          `` | $: expected Order as JSON, but found no data
          [] | $: expected Order, but found []
          """)
  void shouldNameTheInvalidField(String json, String message) {
    assertThatThrownBy(() -> decode(json, Order.class))
        .isInstanceOf(DecodeException.class)
        .hasMessageStartingWith(message.replace('\'', '"'));
  }

  @Test
  void shouldReadDataOfOtherVersions() {
    Order defaults = new Order(List.of(), Optional.empty(), Optional.empty(), 3);
    assertThat(decode("{'coupon':'X'}", Order.class)).isEqualTo(defaults);
    assertThat(JSON.<Order>decodeRecorded(bytes("{'newer':1}"), Order.class)).isEqualTo(defaults);
    assertThatThrownBy(() -> JSON.decodeRecorded(bytes("{'price':1}"), Item.class))
        .hasMessageContaining("$.cents");
  }

  @Test
  void shouldRejectCyclesDeepNestingAndBinaryData() {
    List<Object> cycle = new ArrayList<>();
    cycle.add(List.of(cycle));
    assertThatThrownBy(() -> encode(cycle)).hasMessageContaining("contains itself");
    assertThatThrownBy(() -> decode("[".repeat(100_000), Object.class))
        .isInstanceOf(DecodeException.class);
    assertThatThrownBy(() -> JSON.decode(new byte[] {'"', -1, '"'}, String.class))
        .hasMessageContaining("not UTF-8");
  }

  @Test
  void shouldRequireAFormatForAnUnsupportedClass() {
    Date date = Date.from(Instant.EPOCH);
    assertThatThrownBy(() -> encode(List.of(date)))
        .hasMessageStartingWith("$[0]: the JSON codec does not support java.util.Date");
    Codec codec =
        Codec.json()
            .with(
                Date.class,
                value -> value.toInstant().toString(),
                text -> Date.from(Instant.parse(text)));
    assertThat(codec.<Date>decode(codec.encode(date, Date.class), Date.class)).isEqualTo(date);
  }
}
