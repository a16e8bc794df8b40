package io.caxton.server.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import com.google.protobuf.Int32Value;
import com.google.protobuf.Message;
import io.caxton.server.error.RefusedException;
import io.caxton.state.StateMachine;
import io.caxton.state.limit.Limits;
import io.caxton.state.table.Keyed;
import io.caxton.state.view.State;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.ListAgentsRequest;
import io.caxton.v1.ListTasksRequest;
import io.caxton.v1.Page;
import io.caxton.v1.ReadInfo;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PinnedListsTest {
  private static final Message QUERY = ListAgentsRequest.getDefaultInstance();
  private static final ReadInfo AT_SEVEN = ReadInfo.newBuilder().setPosition(7).build();

  private static final int ITEMS_MAX = 100_000;
  private static final long BYTES_MAX = (long) ITEMS_MAX * CopiedListing.ITEM_BYTES;

  private final StateMachine machine = new StateMachine(Limits.BUILT_IN);
  private final State older = new StateMachine(Limits.BUILT_IN).freeze();
  private final AtomicLong turnover = new AtomicLong();
  private final AtomicLong nanos = new AtomicLong();
  private final PinnedLists lists =
      new PinnedLists(nanos::get, machine::freeze, turnover::get, BYTES_MAX);

  @Test
  void shouldReadAWholeListPageByPageAtOnePosition() {
    PinnedLists.Slice<Int32Value> one =
        lists.first(QUERY, numbers(1, 2, 3, 4, 5), AT_SEVEN, page(2, ""));
    PinnedLists.Slice<Int32Value> two = lists.next(QUERY, page(2, one.nextToken()));
    PinnedLists.Slice<Int32Value> three = lists.next(QUERY, page(2, two.nextToken()));
    assertThat(one.items()).isEqualTo(numbers(1, 2));
    assertThat(two.items()).isEqualTo(numbers(3, 4));
    assertThat(three.items()).isEqualTo(numbers(5));
    assertThat(three.info()).isEqualTo(AT_SEVEN);
    assertThat(three.nextToken()).isEmpty();
  }

  @Test
  void shouldExpireThirtySecondsAfterTheLastPage() {
    String token = lists.first(QUERY, numbers(1, 2, 3), AT_SEVEN, page(1, "")).nextToken();
    nanos.addAndGet(PinnedLists.KEPT_NANOS - 1);
    String second = lists.next(QUERY, page(1, token)).nextToken();
    nanos.addAndGet(PinnedLists.KEPT_NANOS + 1);
    assertExpired(second);
  }

  @Test
  void shouldExpireUnknownAndMalformedTokens() {
    for (String token : List.of("x", "x.y", ".", "a.-1", "a.99999999999")) {
      assertExpired(token);
    }
  }

  @Test
  void shouldForgetTheOldestWhenThereAreTooMany() {
    String oldest = lists.first(QUERY, numbers(1, 2), AT_SEVEN, page(1, "")).nextToken();
    for (int i = 0; i < PinnedLists.LISTS_MAX; i++) {
      lists.first(QUERY, numbers(1, 2), AT_SEVEN, page(1, ""));
    }
    assertExpired(oldest);
  }

  @Test
  void shouldForgetTheOldestWhenTheyAreTooLongTogether() {
    List<Int32Value> half = Collections.nCopies(ITEMS_MAX / 2, Int32Value.of(1));
    String first = lists.first(QUERY, half, AT_SEVEN, page(1, "")).nextToken();
    String second = lists.first(QUERY, half, AT_SEVEN, page(1, "")).nextToken();
    first = lists.next(QUERY, page(1, first)).nextToken();
    String third = lists.first(QUERY, half, AT_SEVEN, page(1, "")).nextToken();
    assertExpired(second);
    assertThat(lists.next(QUERY, page(1, first)).items()).isEqualTo(numbers(1));
    assertThat(lists.next(QUERY, page(1, third)).items()).isEqualTo(numbers(1));
  }

  @Test
  void shouldKeepTheNewestHoweverLongItIs() {
    String before = lists.first(QUERY, numbers(1, 2), AT_SEVEN, page(1, "")).nextToken();
    List<Int32Value> items = Collections.nCopies(ITEMS_MAX + 1, Int32Value.of(1));
    String token = lists.first(QUERY, items, AT_SEVEN, page(1, "")).nextToken();
    assertExpired(before);
    assertThat(lists.next(QUERY, page(1, token)).items()).isEqualTo(numbers(1));
  }

  @Test
  void shouldRefuseATokenOfAnotherList() {
    String token = lists.first(QUERY, numbers(1, 2), AT_SEVEN, page(1, "")).nextToken();
    ListAgentsRequest otherFleet = ListAgentsRequest.newBuilder().setFleet("other").build();
    for (Message other : List.of(otherFleet, ListTasksRequest.getDefaultInstance())) {
      assertThatThrownBy(() -> lists.next(other, page(1, token)))
          .isInstanceOfSatisfying(
              RefusedException.class,
              e -> assertThat(e.refusal().getField()).isEqualTo("page.token"))
          .hasMessageContaining(token);
    }
    assertThat(lists.next(QUERY, page(1, token)).items()).isEqualTo(numbers(2));
  }

  @Test
  void shouldEndAPageWhereOneAnswerTakesNoMore() {
    BytesValue half = BytesValue.of(ByteString.copyFrom(new byte[AnswerBudget.BYTES_MAX / 2 - 20]));
    BytesValue huge = BytesValue.of(ByteString.copyFrom(new byte[2 * AnswerBudget.BYTES_MAX]));
    List<BytesValue> items = List.of(half, half, half, huge, half);

    List<Integer> pages = new ArrayList<>();
    PinnedLists.Slice<BytesValue> slice = lists.first(QUERY, items, AT_SEVEN, page(1_000, ""));
    pages.add(slice.items().size());
    while (!slice.nextToken().isEmpty()) {
      slice = lists.next(QUERY, page(1_000, slice.nextToken()));
      pages.add(slice.items().size());
    }

    assertThat(pages).containsExactly(2, 1, 1, 1);
  }

  private static List<Int32Value> numbers(int... numbers) {
    return Arrays.stream(numbers).mapToObj(Int32Value::of).toList();
  }

  private void assertExpired(String token) {
    assertThatThrownBy(() -> lists.next(QUERY, page(1, token)))
        .isInstanceOfSatisfying(
            RefusedException.class,
            e -> assertThat(e.refusal().getReason()).isEqualTo(ErrorReason.PAGE_EXPIRED));
  }

  private static Page page(int size, String token) {
    return Page.newBuilder().setSize(size).setToken(token).build();
  }

  @Test
  void shouldReadOneStateUntilItRetainsTooMuchAndThenContinueByKey() {
    String token = startScan();
    turnover.set(BYTES_MAX);
    PinnedLists.Slice<Int32Value> two = lists.next(QUERY, page(1, token));
    assertThat(two.items()).isEqualTo(numbers(2));

    turnover.incrementAndGet();

    assertThat(lists.next(QUERY, page(9, two.nextToken())).items()).isEqualTo(numbers(4, 5));
  }

  @Test
  void shouldReleaseAScanInsteadOfExpiringItWhenOthersPoll() {
    String token = startScan();
    for (int i = 0; i < 1_000; i++) {
      startScan();
    }
    assertThat(lists.next(QUERY, page(9, token)).items()).isEqualTo(numbers(4, 5));
  }

  @Test
  void shouldRepeatTheLastPage() {
    String copied = lists.first(QUERY, numbers(1, 2), AT_SEVEN, page(1, "")).nextToken();
    String scanned = startScan();
    assertThat(lists.next(QUERY, page(9, copied)).nextToken()).isEmpty();
    assertThat(lists.next(QUERY, page(9, scanned)).nextToken()).isEmpty();

    assertThat(lists.next(QUERY, page(9, copied)).items()).isEqualTo(numbers(2));
    assertThat(lists.next(QUERY, page(9, scanned)).items()).isEqualTo(numbers(4, 5));
  }

  @Test
  void shouldRepeatAPageOfAScan() {
    String token = startScan();
    assertThat(lists.next(QUERY, page(1, token))).isEqualTo(lists.next(QUERY, page(1, token)));
  }

  @Test
  void shouldCountCopiedRowsOnceTheStateMayHaveDroppedThem() {
    List<BytesValue> large =
        Collections.nCopies(10, BytesValue.of(ByteString.copyFrom(new byte[1 << 20])));
    String token = lists.first(QUERY, large, AT_SEVEN, page(1, "")).nextToken();
    startScan();
    assertThat(lists.next(QUERY, page(1, token)).items()).hasSize(1);
    startScan();

    turnover.set(BYTES_MAX + 1);

    assertExpired(token);
  }

  @Test
  void shouldContinueFromAKeyTokenAloneButOnlyForItsOwnQuery() {
    State state = machine.freeze();
    Scan<Int32Value> scan =
        (any, after) -> Keyed.numbered(IntStream.of(1, 2, 3), after, Int32Value::of);
    String token =
        KeyToken.first(state).read(QUERY, scan, state, AT_SEVEN, page(1, "")).nextToken();

    assertThat(
            KeyToken.parse(QUERY, page(9, token))
                .read(QUERY, scan, state, AT_SEVEN, page(9, token))
                .items())
        .isEqualTo(numbers(2, 3));
    assertThatThrownBy(() -> KeyToken.parse(ListTasksRequest.getDefaultInstance(), page(1, token)))
        .hasMessageContaining("different fleet");
    for (String bad : List.of("key_", "key_.", token + "AAAA")) {
      assertThatThrownBy(() -> KeyToken.parse(QUERY, page(1, bad)))
          .isInstanceOf(RefusedException.class);
    }
  }

  /** Reads the first of 1, 2 and 3. Every other state has 4 and 5 instead. */
  private String startScan() {

    Scan<Int32Value> scan =
        (state, after) ->
            Keyed.numbered(
                state == older ? IntStream.of(1, 2, 3) : IntStream.of(4, 5), after, Int32Value::of);
    return lists.first(QUERY, scan, older, AT_SEVEN, page(1, "")).nextToken();
  }
}
