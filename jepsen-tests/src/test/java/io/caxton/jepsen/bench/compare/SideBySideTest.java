package io.caxton.jepsen.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("tools")
class SideBySideTest {
  @Test
  void shouldTellTheRatioOfTheMeansAndTheSpreadOfTheRounds() {
    SideBySide comparison = new SideBySide("RabbitMQ");
    comparison.add(Map.of("rate", 40.0), Map.of("rate", 20.0));
    comparison.add(Map.of("rate", 80.0), Map.of("rate", 10.0));

    assertThat(JsonParser.parseString(comparison.report().json()).getAsJsonObject().get("rate"))
        .isEqualTo(
            JsonParser.parseString(
                "{caxton: 60, rabbitmq: 15, ratio: 4, ratio_min: 2, ratio_max: 8}"));
    assertThat(comparison.picture().lines().map(line -> line.replaceAll("[^█]", "").length()))
        .containsSubsequence(30, 8);
  }
}
