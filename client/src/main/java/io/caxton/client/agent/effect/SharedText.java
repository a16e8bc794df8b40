package io.caxton.client.agent.effect;

import com.google.common.base.Splitter;
import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.protobuf.ByteString;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The text that a pool's thread says while steps or effects run. It may speak for any of them or
 * for the handler, so its speaker lists them, and the text stays until all have started again.
 */
final class SharedText {
  private static final String MARK = "::";

  /** More do not fit into a speaker's name. Such text is never taken back. */
  private static final int OWNERS_MAX = 25;

  private final OutputText text;

  /** For each speaker, the possible owners that have not started again. */
  private final Map<String, Set<String>> owners = new HashMap<>();

  private final ListMultimap<String, String> byOwner = ArrayListMultimap.create();

  /** The text of earlier invocations that the handler has not said again. */
  private final Map<String, ByteString> earlier = new LinkedHashMap<>();

  SharedText(OutputText text) {
    this.text = text;
  }

  void load() {
    for (String speaker : text.speakers()) {
      if (speaker.startsWith(MARK) && !speaker.endsWith("/")) {
        index(speaker);
        earlier.put(speaker, text.of(speaker));
      }
    }
  }

  void append(List<Operation> tries, ByteString data) {
    String speaker = MARK + Long.toHexString(Thread.currentThread().threadId());
    if (tries.size() <= OWNERS_MAX) {
      speaker +=
          tries.stream().map(each -> '.' + Keys.digest(each.key)).collect(Collectors.joining());
    }
    index(speaker);
    text.append(speaker, data);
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

  /** Returns true if the handler has said this before, which shows that the text is its own. */
  boolean claim(ByteString data) {
    for (Map.Entry<String, ByteString> rest : earlier.entrySet()) {
      if (rest.getValue().startsWith(data)) {
        rest.setValue(rest.getValue().substring(data.size()));
        owners.remove(rest.getKey());
        return true;
      }
    }
    return false;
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
