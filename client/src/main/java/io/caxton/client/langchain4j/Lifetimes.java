package io.caxton.client.langchain4j;

import com.google.common.cache.CacheBuilder;
import com.google.common.collect.MapMaker;
import io.caxton.client.agent.RetryAfter;
import io.caxton.client.agent.Run;
import io.caxton.client.agent.effect.LiveRun;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Learns whether an object outlives a pass of its handler. One that two passes have is shared. If
 * two passes of one run have different objects at a site, the handler creates that site's objects.
 * A site is the chain of classes and fields from a tool to an object.
 */
final class Lifetimes {
  private static final int SITES_MAX = 50_000;

  private static final Map<Object, WeakReference<Run>> OWNERS = new MapMaker().weakKeys().makeMap();

  /** By run id and site. Two runs prove nothing, because each may have its tenant's singleton. */
  private static final Map<List<String>, WeakReference<Run>> FIRST_PASSES = bounded();

  private static final Set<String> OWN_SITES = Collections.newSetFromMap(bounded());

  private Lifetimes() {}

  private static <K, V> Map<K, V> bounded() {
    return CacheBuilder.newBuilder().maximumSize(SITES_MAX).<K, V>build().asMap();
  }

  /** Notes that this pass has the object, and returns whether another has had it. */
  static boolean isShared(Run run, Object value) {
    return !OWNERS
        .merge(
            value,
            new WeakReference<>(run),
            (first, own) -> first.refersTo(run) ? first : new WeakReference<>(null))
        .refersTo(run);
  }

  /** Notes that no other pass has had the object at this site. */
  static void noteUnshared(Run run, String site) {
    if (run instanceof LiveRun live
        && !OWN_SITES.contains(site)
        && !FIRST_PASSES
            .computeIfAbsent(List.of(live.runId(), site), unseen -> new WeakReference<>(run))
            .refersTo(run)) {
      OWN_SITES.add(site);
    }
  }

  /** Ends the pass if a noted site is undecided. The run's next pass in this process decides it. */
  static void requireOwn(Run run, String site) {
    if (run instanceof LiveRun live && !OWN_SITES.contains(site)) {
      throw live.fail(
          RetryAfter.release(
              Duration.ofMillis(1), "a second replay shows which objects are shared"));
    }
  }
}
