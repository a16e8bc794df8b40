package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.caxton.client.agent.Agent;
import io.caxton.testkit.CaxtonExtension;
import io.caxton.testkit.TestCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(CaxtonExtension.class)
class SubmitReportTest {
  @Test
  void submitsAndWaits(TestCluster caxton) {
    try (Agent agent = ReportAgent.start(caxton.client(), report -> {})) {
      SubmitReport.main(new String[] {caxton.address()});
      assertEquals(
          "written", caxton.client().tasks().get("march").join().getResult().toStringUtf8());
    }
  }
}
