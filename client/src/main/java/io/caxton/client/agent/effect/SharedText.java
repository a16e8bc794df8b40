package io.caxton.client.agent.effect;

import com.google.common.base.Splitter;
import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The text that a pool's thread says while steps or effects run. It may speak for any of them or
 * for the handler, so its speaker lists them, and the text stays until all have started again.
 */
final class SharedText {
  private static final String MARK = "::";

  /** More do not fit into a speaker's name. Such text is never taken back. */
  private static final int OWNERS_MAX = 24;

  private final OutputText text;

  /** For each speaker, the possible owners that have not started again. */
  private final Map<String, Set<String>> owners = new HashMap<>();

  private final ListMultimap<String, String> byOwner = ArrayListMultimap.create();

  /** The text of earlier invocations that the handler has not said again. */
  private final Map<String, Earlier> earlier = new LinkedHashMap<>();

  /** Keeps the speakers of this invocation apart from earlier ones. */
  private final String prefix = MARK + Integer.toHexString(ThreadLocalRandom.current().nextInt());

  private int pieces;

  private static final class Earlier {
    final String speaker;

    /** The speakers of the pieces that may be repeating its beginning. */
    final List<String> copies = new ArrayList<>();

    ByteString rest;

    Earlier(String speaker, ByteString text) {
      this.speaker = speaker;
      rest = text;
    }
  }

  SharedText(OutputText text) {
    this.text = text;
  }

  void load() {
    for (String speaker : text.speakers()) {
      if (speaker.startsWith(MARK) && !speaker.endsWith("/")) {
        index(speaker);
        earlier.put(speaker, new Earlier(speaker, text.of(speaker)));
      }
    }
  }

  boolean mayBelongTo(String key) {
    return byOwner.containsKey(Keys.digest(key));
  }

  boolean mayRepeat(ByteString data) {
    return earlier.values().stream().anyMatch(each -> mayContinue(each, data));
  }

  private boolean mayContinue(Earlier old, ByteString data) {
    return old.rest.startsWith(data) || text.of(old.speaker).startsWith(data);
  }

  private void reset(Earlier old) {
    old.rest = text.of(old.speaker);
    old.copies.clear();
  }

  /**
   * Adds the text of one of these tries or of the handler, and returns whether the output changed.
   * New text can begin like old text, so a repetition is removed only when it is complete.
   */
  boolean say(List<Operation> tries, ByteString data) {
    List<String> names = tries.stream().map(each -> '.' + Keys.digest(each.key)).toList();
    List<Earlier> begun = new ArrayList<>();
    for (Earlier old : earlier.values()) {
      if (mayContinue(old, data) && mayShareOwner(old.speaker, names)) {
        if (!old.rest.startsWith(data)) {
          reset(old);
        }
        old.rest = old.rest.substring(data.size());
        if (old.rest.isEmpty()) {
          begun.forEach(each -> each.copies.add(old.speaker));
          return claim(old);
        }
        begun.add(old);
      }
    }
    boolean streams = !tries.isEmpty() && begun.isEmpty();
    String speaker =
        prefix
            + (streams ? "t" + Thread.currentThread().threadId() : "p" + pieces++)
            + (names.size() <= OWNERS_MAX ? String.join("", names) : ".many");
    begun.forEach(each -> each.copies.add(speaker));
    index(speaker);
    text.append(speaker, data);
    return true;
  }

  /** Two steps that do not overlap may well say the same. */
  private static boolean mayShareOwner(String speaker, List<String> names) {
    return names.isEmpty() || !speaker.contains(".") || names.stream().anyMatch(speaker::contains);
  }

  private void index(String speaker) {
    Splitter.on('.')
        .splitToStream(speaker)
        .skip(1)
        .forEach(
            owner -> {
              if (owners.computeIfAbsent(speaker, unused -> new HashSet<>()).add(owner)) {
                byOwner.put(owner, speaker);
              }
            });
  }

  /** Keeps the earlier text in place of its repetition. */
  private boolean claim(Earlier old) {
    earlier.remove(old.speaker);
    owners.remove(old.speaker);
    old.copies.reversed().forEach(copy -> text.takeBack(copy, 0));
    for (String copy : old.copies) {
      earlier.values().stream().filter(each -> each.copies.contains(copy)).forEach(this::reset);
    }
    return !old.copies.isEmpty();
  }

  /** A try of this operation starts. Returns whether text was taken back. */
  boolean restart(String key) {
    String owner = Keys.digest(key);
    boolean changed = false;
    for (String speaker : byOwner.removeAll(owner).reversed()) {
      Set<String> left = owners.get(speaker);
      if (left != null && left.remove(owner) && left.isEmpty()) {
        text.takeBack(speaker, 0);
        earlier.remove(speaker);
        changed = true;
      }
    }
    return changed;
  }
}
