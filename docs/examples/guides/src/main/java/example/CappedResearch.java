package example;

import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.Charges;
import io.caxton.client.agent.EffectCall;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.durable.Cap;
import io.caxton.client.durable.DurableRun;
import io.caxton.client.durable.RunHandle;
import io.caxton.client.durable.Workflow;
import java.time.Duration;
import java.util.concurrent.TimeoutException;

/** A workflow whose searches count toward a spending cap. */
final class CappedResearch {
  static final Workflow<Integer, String> RESEARCH =
      Workflow.of("research", Integer.class, String.class);

  private CappedResearch() {}

  static String research(DurableRun run, Integer pages) {
    EffectPolicy policy = EffectPolicy.REPEAT.charging(Charges.CAPS_ONLY, "cents", 50);
    for (int page = 0; page < pages; page++) {
      run.effect("search-" + page, String.class, policy, CappedResearch::search);
    }
    return "done";
  }

  static String search(EffectCall.Try call) {
    call.spent(Charges.CAPS_ONLY, "cents", 40);
    return "a page";
  }

  static long submitAndApprove(CaxtonClient client) throws TimeoutException {
    RunHandle<String> handle = RESEARCH.caps(Cap.of("cents", 100).ask("finance")).submit(client, 3);
    handle.awaitQuestion("cap:cents", Duration.ofMinutes(1)).answer("yes");
    handle.result();
    return handle.caps().getFirst().spent(); // 120
  }
}
