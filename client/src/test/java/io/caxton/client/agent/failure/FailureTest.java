package io.caxton.client.agent.failure;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class FailureTest {
  @Test
  void shouldRebuildTheCause() {
    Failure failure = Failure.read(Failure.record(new IOException("full")), "");

    assertThat(failure.cause()).isExactlyInstanceOf(IOException.class).hasMessage("full");
    assertThat(failure.traceback()).contains("shouldRebuildTheCause");
  }

  @Test
  void shouldUseABaseClassIfNoConstructorFits() {
    Failure failure = Failure.read(Failure.record(new URISyntaxException("x", "bad")), "");

    assertThat(failure.type()).isEqualTo("URISyntaxException");
    assertThat(failure.cause()).isExactlyInstanceOf(Exception.class).hasMessage("bad: x");
  }

  @Test
  void shouldRecordAHugeCyclicExceptionWithinTheLimit() {
    var error = new IOException("\0\ud800".repeat(100_000));
    error.addSuppressed(new IOException(error));

    byte[] data = Failure.record(error);

    assertThat(data).hasSizeLessThanOrEqualTo(32 * 1024);
    assertThat(Failure.read(data, "").cause()).isInstanceOf(IOException.class);
  }

  @Test
  void shouldReadTheRecordOfAnotherSdk() {
    String json =
        """
        {"type":"Busy","message":"m","status":429,"retry_after_millis":0,"traceback":"","python":{}}
        """;

    Failure failure = Failure.read(json.getBytes(UTF_8), "");

    assertThat(failure.type()).isEqualTo("Busy");
    assertThat(failure.status()).hasValue(429);
    assertThat(failure.retryAfter()).hasValue(Duration.ZERO);
  }

  @Test
  void shouldReadAnEntryWithoutARecordFromItsText() {
    for (String foreign : List.of("", "null", "{\"type\":1}")) {
      byte[] data = foreign.getBytes(UTF_8);
      assertThat(Failure.read(data, "failed, says the tool: java.io.IOException: a: b").cause())
          .isInstanceOf(IOException.class)
          .hasMessage("a: b");
      assertThat(Failure.read(data, "KeyError: 'price'").type()).isEqualTo("KeyError");
      assertThat(Failure.read(data, "failed, says ann").type()).isEmpty();
      assertThat(Failure.read(data, "java.lang.StringBuilder: x").cause())
          .isExactlyInstanceOf(RuntimeException.class);
    }
  }
}
