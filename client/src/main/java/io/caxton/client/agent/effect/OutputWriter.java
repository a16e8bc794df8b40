package io.caxton.client.agent.effect;

import com.google.protobuf.ByteString;
import io.caxton.v1.Part;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.RunItem;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Writes a run's streamed text. Code that runs again is compared with its own earlier text. */
final class OutputWriter {
  /** One pass of a scope's code, and how many bytes it has said. */
  static final class Speaker {
    private final String prefix;
    private int said;

    Speaker(String prefix) {
      this.prefix = prefix;
    }
  }

  /** Completes when everything that was said so far has been sent, or never will be. */
  volatile CompletableFuture<Void> written = CompletableFuture.completedFuture(null);

  private final Invocation live;
  private final OutputText text = new OutputText();
  private final SharedText shared = new SharedText(text);

  /** The surrogates that texts of unknown speakers ended with, by thread. */
  private final SequencedMap<Long, String> foreignHalves = new LinkedHashMap<>();

  private int percent;
  private long seq;
  private boolean changed;
  private boolean sending;

  OutputWriter(Invocation live) {
    this.live = live;
  }

  void load(List<Part> parts) {
    parts.forEach(text::load);
    shared.load();
    if (!parts.isEmpty() && parts.getLast().getSpansCount() == 0) {
      // The cluster erases text without spans unless the last attempt writes a part.
      flush();
    }
  }

  void say(String part) {
    synchronized (live.lock) {
      Optional<Scope> scope =
          ThreadScope.current()
              .in(live)
              .or(
                  () ->
                      live.root
                          .tries()
                          .filter(each -> each.says)
                          .findFirst()
                          .map(each -> each.inner));
      if (scope.isEmpty()) {
        long thread = Thread.currentThread().threadId();
        sayOnForeignThread(
            whole(
                foreignHalf(thread, part).concat(part),
                half -> foreignHalves.putLast(thread, half)));
      } else if (!live.isOver(scope.get())) {
        Scope own = scope.get();
        String joined = own.halfSaid.concat(part);
        own.halfSaid = "";
        add(own.speaker, whole(joined, half -> own.halfSaid = half));
      }
    }
  }

  /** A stream can move to another thread of its pool between the halves of a character. */
  private String foreignHalf(long thread, String next) {
    if (next.isEmpty() || !Character.isLowSurrogate(next.charAt(0)) || foreignHalves.isEmpty()) {
      return "";
    }
    return foreignHalves.remove(
        foreignHalves.containsKey(thread) ? thread : foreignHalves.lastEntry().getKey());
  }

  /** Holds back the first half of a surrogate pair, which UTF-8 cannot encode alone. */
  private static ByteString whole(String part, Consumer<String> holdBack) {
    int end = part.length();
    if (end > 0 && Character.isHighSurrogate(part.charAt(end - 1))) {
      holdBack.accept(part.substring(--end));
    }
    return ByteString.copyFromUtf8(part.substring(0, end));
  }

  private void sayOnForeignThread(ByteString data) {
    Scope root = live.root;
    List<Operation> tries =
        root.tries().filter(each -> each.inner.tries().findAny().isEmpty()).toList();
    if (data.isEmpty() || root.closed || (tries.isEmpty() && live.isOver(root))) {
      return;
    }
    boolean branch = tries.isEmpty() || root.activity.isReacting(Thread.currentThread());
    ByteString unsaid = text.of(root.prefix).substring(root.speaker.said);
    if (branch ? unsaid.startsWith(data) : unsaid.equals(data)) {
      add(root.speaker, data);
    } else if (tries.isEmpty() && !shared.mayRepeat(data)) {
      add(root.speaker, data);
    } else if (shared.say(branch ? List.of() : tries, data)) {
      flush();
    }
  }

  /** A try of this operation starts. Needs the lock. */
  void restart(Operation operation) {
    if (shared.restart(operation.key)) {
      flush();
    }
  }

  /** Makes an effect's result the text that it has said. */
  void sayResult(RecordedEffect effect) {
    Speaker own = new Speaker(effect.getKey() + '/');
    synchronized (live.lock) {
      if (!effect.hasOrigin() && text.of(own.prefix).isEmpty()) {
        // Earlier releases recorded all output as the handler's.
        add(live.root.speaker, effect.getResult());
      } else if (!text.hasNested(own.prefix)) {
        add(own, effect.getResult());
        finish(own);
      }
    }
  }

  /** Whether the latest try of this step or effect has streamed text. */
  boolean hasText(String key) {
    synchronized (live.lock) {
      return !text.of(key + '/').isEmpty() || shared.mayBelongTo(key);
    }
  }

  /**
   * The code has returned, so a surrogate that it ended with has no second half. Needs the lock.
   */
  void end(Scope scope) {
    if (!scope.halfSaid.isEmpty()) {
      add(scope.speaker, ByteString.copyFromUtf8(scope.halfSaid));
    }
    finish(scope.speaker);
  }

  void percent(int now) {
    synchronized (live.lock) {
      percent = now;
      if (!live.root.closed) {
        flush();
      }
    }
  }

  private void add(Speaker speaker, ByteString data) {
    ByteString earlier = text.of(speaker.prefix);
    ByteString known =
        earlier.substring(
            Math.min(earlier.size(), speaker.said),
            Math.min(earlier.size(), speaker.said + data.size()));
    if (!data.startsWith(known)) {
      finish(speaker);
      known = ByteString.EMPTY;
    }
    speaker.said += data.size();
    if (data.size() > known.size()) {
      text.append(speaker.prefix, data.substring(known.size()));
      flush();
    }
  }

  /** Takes back what an earlier pass said beyond this one. */
  private void finish(Speaker speaker) {
    if (text.of(speaker.prefix).size() > speaker.said) {
      text.takeBack(speaker.prefix, speaker.said);
      flush();
    }
  }

  private void flush() {
    if (!changed) {
      changed = true;
      written = new CompletableFuture<>();
    }
    if (!sending) {
      sending = true;
      live.hold(1, 0);
      Threads.start(this::drain);
    }
  }

  /** Sends one part at a time, with all the text that has accumulated meanwhile. */
  private void drain() {
    live.journal.held.join();
    while (true) {
      Part.Builder part;
      Optional<CompletableFuture<Void>> completed;
      synchronized (live.lock) {
        sending = changed;
        if (!changed) {
          live.hold(-1, 0);
          return;
        }
        part = text.nextPart().setSeq(++seq).setPercent(percent);
        changed = !text.isSent();
        completed = changed ? Optional.empty() : Optional.of(written);
      }
      try {
        live.journal.send(RunItem.newBuilder().setPart(part));
      } catch (RuntimeException rejected) {

        live.scheduler.fail(rejected);
      }
      completed.ifPresent(future -> future.complete(null));
    }
  }
}
