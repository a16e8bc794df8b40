package io.caxton.client.durable;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.caxton.v1.Part;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class OutputFollowerTest {
  private final List<String> events = new ArrayList<>();
  private final OutputFollower follower =
      new OutputFollower(
          new OutputListener() {
            @Override
            public void onText(String text) {
              events.add(text);
            }

            @Override
            public void onRewind(String retained) {
              events.add("rewind to " + retained);
            }
          });

  @Test
  void shouldDeliverWholeCharactersOnceAcrossReplays() {
    send("a€b", 0, 2);
    send("a€b", 2, 4);
    send("a€b", 0, 1);
    send("a€b", 1, 5);
    follower.ended();
    assertThat(events).containsExactly("a", "€", "b");
  }

  @Test
  void shouldReportReplacedAndDroppedText() {
    send("aéb", 0, 4);
    send("aèc", 0, 4);
    send("aè", 0, 3);
    follower.ended();
    assertThat(events).containsExactly("aéb", "rewind to a", "èc", "rewind to aè");
  }

  private void send(String text, int from, int to) {
    follower.accept(
        Part.newBuilder()
            .setOffsetBytes(from)
            .setBody(ByteString.copyFromUtf8(text).substring(from, to))
            .build());
  }
}
