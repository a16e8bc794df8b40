package io.caxton.server.apart;

import io.caxton.state.apart.Sums;
import io.caxton.state.value.VersionVectors;
import io.caxton.v1.Incident;
import io.caxton.v1.IncidentKind;
import io.caxton.v1.IncidentPhases;
import io.caxton.v1.KeptCall;
import io.caxton.v1.MergeApart;
import io.caxton.v1.VersionVector;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * When the node has a leader again: sends it all that is kept, waits until its own state has that,
 * ends the report, and only then empties the log. After a crash at any step it begins anew.
 */
final class Healer {
  private static final Logger LOG = LoggerFactory.getLogger(Healer.class);

  /**
   * Of one command: few, for the majority's own calls wait behind it, but enough to keep the pace.
   */
  private static final int ITEMS_MIN = 400;

  private static final int ITEMS_MAX = 2_000;

  /** Adds are read in such portions, and at this pace: the node is a follower, too. */
  private static final int SUM_BYTES = 16 << 10;

  private static final long NANOS_AN_ADD = 20_000;

  /** Of one batch: more would spare little, and make the majority's calls wait longer. */
  private static final long ADDS_MAX = 25_000;

  private static final long PAUSE_MILLIS = 50;

  /** Another member may have more, or still bring more; that is the same healing. */
  private static final long QUIET_MILLIS = 500;

  private final Apart.Node node;
  private final KeptLog log;
  private final Split split;
  private final AtomicBoolean running = new AtomicBoolean();

  Healer(Apart.Node node, KeptLog log, Split split) {
    this.node = node;
    this.log = log;
    this.split = split;
  }

  /** Again and again while there is a leader. */
  void look() {
    if (log.bytes() > 0 && running.compareAndSet(false, true)) {
      node.blocking().execute(new Healing());
    }
  }

  private VersionVector merged() {
    return node.state().get().header().getMerged();
  }

  private final class Healing implements Runnable {
    private final long beganNanos = System.nanoTime();
    private final Incident.Builder report = report();
    private KeptLog.Place place = KeptLog.Place.FIRST;
    private VersionVector has = merged();
    private String told = "";
    private int items = ITEMS_MIN;

    @Override
    public void run() {
      try {
        while (!split.isApart() && !node.closing().getAsBoolean() && !tryToEnd()) {
          Thread.sleep(PAUSE_MILLIS);
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      } finally {
        running.set(false);
      }
    }

    private boolean tryToEnd() throws InterruptedException {
      try {
        sendAll();
        if (!VersionVectors.hasAll(merged(), log.version())) {
          return false;
        }
        IncidentPhases.Builder phases = report.getPhasesBuilder();
        phases.setRedistributionMillis(millis() - phases.getReconciliationMillis());
        VersionVector merged = merged();
        Thread.sleep(QUIET_MILLIS);
        if (!merged.equals(merged())) {
          phases.setReconciliationMillis(millis());
          return false;
        }
        if (!place.equals(log.end())) {
          return false;
        }
        send(MergeApart.newBuilder(), false);
        return log.forgetIfIn(merged());
      } catch (IOException | RuntimeException e) {
        // The same cause comes many times a second.
        if (!e.getClass().getName().equals(told)) {
          told = e.getClass().getName();
          LOG.warn(
              "could not merge the writes buffered during a network partition, will retry: {}",
              e.getMessage());
        }
        return false;
      }
    }

    private void sendAll() throws IOException {
      while (!place.equals(log.end())) {
        Sums sums = new Sums();
        KeptLog.Place until = gather(sums);
        if (sums.cost() == 0) {
          place = until;
        } else if (!sendSummed(sums, until)) {
          do {
            sendAsTheyAre();
          } while (place.offset() < until.offset());
        }
        report.getPhasesBuilder().setReconciliationMillis(millis());
      }
    }

    /** Reads on until they fill a batch; gives where that is. */
    private KeptLog.Place gather(Sums sums) throws IOException {
      long began = System.nanoTime();
      KeptLog.Place at = place;
      while (!at.equals(log.end())
          && sums.cost() < ITEMS_MAX
          && sums.spared() < ADDS_MAX
          && sums.bytes() < Batches.BYTES_MAX / 2) {
        KeptLog.Read read = log.read(at, SUM_BYTES);
        Batches.notIn(has, read.calls()).forEach(sums::add);
        at = read.next();
        LockSupport.parkNanos(began + sums.spared() * NANOS_AN_ADD - System.nanoTime());
      }
      return at;
    }

    /** False if it is not worth it, or if one of the calls counts by another try. */
    private boolean sendSummed(Sums sums, KeptLog.Place until) {
      if (sums.spared() <= sums.cost()
          || sums.cost() > 2 * ITEMS_MAX
          || sums.bytes() > Batches.BYTES_MAX) {
        return false;
      }
      MergeApart.Builder batch = sums.batch();
      send(batch, true);
      int left = Batches.notIn(has, batch.getCallsList()).size();
      if (left == 0) {
        place = until;
      }
      // Where another node has brought some of them, the rest is summed anew.
      return left < batch.getCallsCount();
    }

    private void sendAsTheyAre() throws IOException {
      KeptLog.Read read = log.read(place, Batches.BYTES_MAX / 2);
      for (List<KeptCall> left = Batches.notIn(has, read.calls());
          !left.isEmpty();
          left = Batches.notIn(has, left)) {
        long began = System.nanoTime();
        send(MergeApart.newBuilder().addAllCalls(Batches.first(left, items)), true);
        // A little less than the pace allows in that time: so batches shrink while it is kept.
        long allowed = (System.nanoTime() - began) * 9 / 10 / Merger.NANOS_AN_ITEM;
        items = Math.clamp((3L * items + allowed) / 4, ITEMS_MIN, ITEMS_MAX);
      }
      place = read.next();
    }

    private void send(MergeApart.Builder batch, boolean open) {
      String leader =
          node.status()
              .get()
              .leaderId()
              .orElseThrow(() -> new IllegalStateException("no leader is known"));
      batch.setReport(report.setOpen(open));
      has = Batches.union(has, node.peers().merge(leader, batch.build()).getDotsList());
    }

    private long millis() {
      return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNanos);
    }
  }

  private Incident.Builder report() {
    long since = log.sinceWallMillis();
    return Incident.newBuilder()
        .setKind(IncidentKind.INCIDENT_KIND_MERGED)
        .setSubject(
            log.version().getDotsList().stream()
                .map(dot -> dot.getOrigin().substring(0, dot.getOrigin().indexOf('/')))
                .distinct()
                .sorted()
                .collect(Collectors.joining(",")))
        .setBeganWallMillis(since)
        .setAwayMillis(Math.max(0, node.wallClock().getAsLong() - since - split.afterMillis()))
        .setObjectiveMillis(node.objectiveMillis())
        .setPhases(IncidentPhases.newBuilder().setDiscoveryMillis(split.afterMillis()));
  }
}
