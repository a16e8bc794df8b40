package io.caxton.jepsen.bench.capacity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The capacity benchmark's checks notice wrong results. */
@Tag("tools")
class CapacityChecksTest {
  @Test
  void shouldRejectDuplicatedInventedAndLostItems() {
    Checklist items = new Checklist("task", 2);
    items.mark(0);

    assertThatThrownBy(() -> items.mark(0)).hasMessage("task 0 was delivered twice");
    assertThatThrownBy(() -> items.mark(2)).hasMessage("task 2 was never stored");
    assertThatThrownBy(items::verifyComplete).hasMessage("task 1 was never delivered");
  }

  @Test
  void shouldRejectChangedContent() {
    byte[] content = Contents.of(7, 64).toByteArray();
    assertThat(Contents.number(ByteString.copyFrom(content), 64)).isEqualTo(7);

    content[63]++;

    assertThatThrownBy(() -> Contents.number(ByteString.copyFrom(content), 64))
        .hasMessageContaining("has changed");
  }

  @Test
  void shouldRequireTheOrderOfCommitWithinEachLane() {
    GrantOrder order = new GrantOrder(new long[] {9, 8}, 2);
    order.granted(1_000, 0);
    order.granted(0, 0);
    order.granted(1_001, 1);

    assertThatThrownBy(() -> order.granted(1_002, 0)).hasMessageContaining("submitted later");
  }
}
