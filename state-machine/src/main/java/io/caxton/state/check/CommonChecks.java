package io.caxton.state.check;

import io.caxton.text.Traceparent;
import io.caxton.text.Tracestate;
import io.caxton.v1.Call;
import io.caxton.v1.HeldGrant;
import io.caxton.v1.Label;
import java.util.List;

/** What many requests have. */
public final class CommonChecks {
  public static final int ID_CHARACTERS_MAX = 256;
  static final int LEASE_MILLIS_MIN = 500;
  static final int LEASE_MILLIS_MAX = 3_600_000;

  private static final int AGENT_CHARACTERS_MAX = 128;
  private static final int QUEUE_CHARACTERS_MAX = 128;
  static final int CAPABILITY_CHARACTERS_MAX = 128;
  public static final int VERSION_CHARACTERS_MAX = 64;
  private static final int FLEET_CHARACTERS_MAX = 64;
  private static final int LABELS_MAX = 32;
  private static final int LABEL_KEY_CHARACTERS_MAX = 63;
  private static final int LABEL_VALUE_BYTES_MAX = 256;
  private static final int HELD_GRANTS_MAX = 10_000;

  /** How far a sequence may be above the lowest open one. */
  public static final int SEQUENCES_MAX = 65_536;

  private CommonChecks() {}

  public static void call(Checks checks, Call call) {
    Path path = Path.ROOT.in("call");
    if (call.getSessionId() == 0) {
      checks.fail(
          path,
          "session_id",
          "0",
          "call OpenSession and pass the session id in every write request");
    }
    checks.range(path, "sequence", call.getSequence(), 1, Long.MAX_VALUE);
    checks.range(path, "first_open", call.getFirstOpen(), 0, Math.max(0, call.getSequence()));
    long lowest = call.getSequence() - SEQUENCES_MAX;
    if (call.getFirstOpen() < lowest) {
      checks.fail(
          path,
          "first_open",
          Long.toString(call.getFirstOpen()),
          "it must be at least " + lowest + ", which is " + SEQUENCES_MAX + " below sequence");
    }
  }

  public static void agentCall(Checks checks, Call call, String fleet, String agentId) {
    call(checks, call);
    fleet(checks, fleet);
    agent(checks, Path.ROOT, agentId);
  }

  public static void identity(Checks checks, Path path, String field, String name) {
    checks.name(path, field, name, Characters.IDENTITY, 128);
  }

  public static void fleet(Checks checks, String fleet) {
    fleet(checks, Path.ROOT, fleet);
  }

  public static void fleet(Checks checks, Path path, String fleet) {
    checks.nameOrEmpty(path, "fleet", fleet, Characters.PLAIN, FLEET_CHARACTERS_MAX);
  }

  public static void agent(Checks checks, Path path, String agentId) {
    agent(checks, path, "agent_id", agentId);
  }

  public static void agent(Checks checks, Path path, String name, String agentId) {
    checks.name(path, name, agentId, Characters.ID, AGENT_CHARACTERS_MAX);
  }

  /** Empty means any. */
  public static void agentOrEmpty(Checks checks, Path path, String agentId) {
    agentOrEmpty(checks, path, "agent_id", agentId);
  }

  public static void agentOrEmpty(Checks checks, Path path, String name, String agentId) {
    checks.nameOrEmpty(path, name, agentId, Characters.ID, AGENT_CHARACTERS_MAX);
  }

  public static void capability(Checks checks, Path path, String name, String capability) {
    checks.name(path, name, capability, Characters.PLAIN, CAPABILITY_CHARACTERS_MAX);
  }

  /** Empty means any. */
  public static void capabilityOrEmpty(Checks checks, Path path, String name, String capability) {
    checks.nameOrEmpty(path, name, capability, Characters.PLAIN, CAPABILITY_CHARACTERS_MAX);
  }

  /** {@code name} or {@code name:version}; empty means any. */
  public static void versionedCapability(
      Checks checks, Path path, String field, String capability) {
    int colon = capability.indexOf(':');
    if (colon < 0) {
      capabilityOrEmpty(checks, path, field, capability);
      return;
    }
    capability(checks, path, field, capability.substring(0, colon));
    checks.name(
        path, field, capability.substring(colon + 1), Characters.PLAIN, VERSION_CHARACTERS_MAX);
  }

  /** As {@link #versionedCapability}, and not empty. */
  public static void capabilityOfVersion(
      Checks checks, Path path, String field, String capability) {
    if (capability.isEmpty()) {
      capability(checks, path, field, capability);
    } else {
      versionedCapability(checks, path, field, capability);
    }
  }

  public static void route(Checks checks, String name) {
    checks.name(Path.ROOT, "name", name, Characters.ID, ID_CHARACTERS_MAX);
  }

  public static void conversationId(Checks checks, Path path, String conversationId) {
    checks.name(path, "conversation_id", conversationId, Characters.ID, ID_CHARACTERS_MAX);
  }

  public static void taskId(Checks checks, Path path, String taskId) {
    checks.name(path, "task_id", taskId, Characters.ID, ID_CHARACTERS_MAX);
  }

  public static void queueGiven(Checks checks, Path path, String name, String queue) {
    checks.name(path, name, queue, Characters.ID, QUEUE_CHARACTERS_MAX);
  }

  /** Empty means the default queue, or any. */
  public static void queue(Checks checks, Path path, String name, String queue) {
    checks.nameOrEmpty(path, name, queue, Characters.ID, QUEUE_CHARACTERS_MAX);
  }

  public static void lease(Checks checks, Path path, int leaseMillis) {
    checks.rangeOrZero(path, "lease_millis", leaseMillis, LEASE_MILLIS_MIN, LEASE_MILLIS_MAX);
  }

  public static void labels(Checks checks, Path path, List<Label> labels) {
    labels(checks, path, "labels", labels);
  }

  public static void labels(Checks checks, Path path, String name, List<Label> labels) {
    int count = labels.size();
    if (count == 0) {
      return;
    }
    checks.countMax(path, name, count, LABELS_MAX);
    for (int i = 0; i < count && !checks.failed(); i++) {
      Label label = labels.get(i);
      Path item = path.in(name, i);
      checks.name(item, "key", label.getKey(), Characters.LABEL, LABEL_KEY_CHARACTERS_MAX);
      checks.textMax(item, "value", label.getValue(), LABEL_VALUE_BYTES_MAX);
      for (int j = 0; j < i; j++) {
        if (labels.get(j).getKey().equals(label.getKey())) {
          checks.fail(item, "key", Checks.shown(label.getKey()), "each key may appear only once");
        }
      }
    }
  }

  public static void traceparent(Checks checks, Path path, String traceparent) {
    if (!traceparent.isEmpty() && !Traceparent.isValid(traceparent)) {
      checks.fail(path, "traceparent", Checks.shown(traceparent), "it must be " + Traceparent.FORM);
    }
  }

  public static void tracestate(Checks checks, Path path, String traceparent, String tracestate) {
    if (!tracestate.isEmpty() && (traceparent.isEmpty() || !Tracestate.isValid(tracestate))) {
      checks.fail(
          path,
          "tracestate",
          Checks.shown(tracestate),
          "it needs a traceparent and must have " + Tracestate.FORM);
    }
  }

  public static void heldGrants(Checks checks, Path path, List<HeldGrant> held) {
    checks.countMax(path, "held_grants", held.size(), HELD_GRANTS_MAX);
    for (int i = 0; i < held.size() && !checks.failed(); i++) {
      taskId(checks, path.in("held_grants", i), held.get(i).getTaskId());
    }
  }

  /** From a second to a year, or not given. */
  public static void spanOrZero(Checks checks, Path path, String name, long millis) {
    if (millis != 0) {
      checks.range(path, name, millis, 1_000, 31_536_000_000L);
    }
  }

  /** Of a question or a group: short enough to be part of a task's id. */
  public static void shortId(Checks checks, String name, String id) {
    checks.name(Path.ROOT, name, id, Characters.ID, 200);
  }

  public static void workerVersion(Checks checks, Path path, String version) {
    checks.nameOrEmpty(path, "version", version, Characters.PLAIN, 64);
  }
}
