package io.caxton.state.apart;

import static io.caxton.state.testing.TestValues.field;
import static io.caxton.state.testing.TestValues.update;
import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.state.testing.TestValues;
import io.caxton.v1.KeptCall;
import io.caxton.v1.UpdateValuesRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

class SumsTest {
  private final TestValues values = new TestValues();

  private static UpdateValuesRequest.Builder add(long number, long amount) {
    return update(field("counter").setAdd(amount)).setWriter("w").setNumber(number);
  }

  @Test
  void shouldMergeManyAddsAsOneAndCountEachCallOnce() {
    // given
    Sums sums = new Sums();
    List<KeptCall> calls =
        List.of(
            values.apart("n1", 1, add(1, 1)),
            values.apart("n1", 2, update(field("newest").setSet("x"), field("counter").setAdd(10))),
            values.apart("n1", 3, add(2, 100)),
            values.apart("n1", 4, add(3, 1_000)));
    calls.forEach(sums::add);

    // when they are merged, and tried again here and there
    values.mergeSummed(calls);
    values.together(add(2, 100));
    values.merge(values.apart("n2", 1, add(3, 1_000)));

    // then
    assertThat(sums.spared()).isEqualTo(2);
    assertThat(values.texts("counter")).containsExactly("1111");
    assertThat(values.texts("newest")).containsExactly("x");
    assertThat(
            values.replica.machine.freeze().header().getIncidentLog().getIncidents(0).getUpdates())
        .isEqualTo(5);
  }

  @Test
  void shouldMergeNothingIfTheMajorityHasOneOfTheCalls() {
    List<KeptCall> calls =
        List.of(values.apart("n1", 1, add(1, 1)), values.apart("n1", 2, add(2, 10)));
    values.together(add(2, 10));

    values.mergeSummed(calls);
    assertThat(values.texts("counter")).containsExactly("10");

    values.merge(calls);
    assertThat(values.texts("counter")).containsExactly("11");
  }

  @Test
  void shouldMergeNothingIfTwoNodesKeptTheSameCall() {
    values.mergeSummed(List.of(values.apart("n1", 1, add(1, 1)), values.apart("n2", 1, add(1, 1))));

    assertThat(values.texts("counter")).isEmpty();
  }
}
