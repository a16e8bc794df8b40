package io.caxton.client.agent.effect;

import com.google.protobuf.ByteString;
import io.caxton.v1.Part;
import io.caxton.v1.PartSpan;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A run's streamed text, with the speaker of each range. */
final class OutputText {
  private static final int PART_BYTES_MAX = 256 << 10;
  private static final int SPANS_MAX = 4_000;

  private record Span(int start, String speaker) {}

  private final List<Span> spans = new ArrayList<>();
  private final Map<String, ByteString> said = new LinkedHashMap<>();
  private ByteString text = ByteString.EMPTY;
  private int sent;

  void load(Part part) {
    truncate(Math.toIntExact(part.getOffsetBytes()));
    int at = 0;
    for (PartSpan span : part.getSpansList()) {
      append(span.getSpeaker(), part.getBody().substring(at, at + span.getBytes()));
      at += span.getBytes();
    }
    append("", part.getBody().substring(at));
    sent = text.size();
  }

  ByteString of(String speaker) {
    return said.getOrDefault(speaker, ByteString.EMPTY);
  }

  Set<String> speakers() {
    return said.keySet();
  }

  boolean hasNested(String prefix) {
    return said.keySet().stream()
        .anyMatch(
            speaker ->
                speaker.startsWith(prefix) && !speaker.equals(prefix) && !of(speaker).isEmpty());
  }

  void append(String speaker, ByteString data) {
    if (!data.isEmpty() && (spans.isEmpty() || !spans.getLast().speaker.equals(speaker))) {
      spans.add(new Span(text.size(), speaker));
    }
    text = text.concat(data);
    said.merge(speaker, data, ByteString::concat);
  }

  /** Shortens the text of one speaker, and keeps that of the others. */
  void takeBack(String speaker, int keptBytes) {
    Deque<Map.Entry<String, ByteString>> others = new ArrayDeque<>();
    while (of(speaker).size() > keptBytes) {
      Span last = spans.getLast();
      if (last.speaker.equals(speaker)) {
        truncate(Math.max(last.start, text.size() - (of(speaker).size() - keptBytes)));
      } else {
        others.push(Map.entry(last.speaker, text.substring(last.start)));
        truncate(last.start);
      }
    }
    others.forEach(other -> append(other.getKey(), other.getValue()));
  }

  private void truncate(int size) {
    sent = Math.min(sent, size);
    while (text.size() > size) {
      Span last = spans.getLast();
      int end = Math.max(last.start, size);
      ByteString own = of(last.speaker);
      said.put(last.speaker, own.substring(0, own.size() - (text.size() - end)));
      text = text.substring(0, end);
      if (last.start >= size) {
        spans.removeLast();
      }
    }
  }

  boolean isSent() {
    return sent == text.size();
  }

  /** Returns text that the cluster does not have, which then counts as sent. */
  Part.Builder nextPart() {
    int start = sent;
    int end = Math.min(text.size(), start + PART_BYTES_MAX);
    int index = spans.size() - 1;
    while (index > 0 && spans.get(index).start > start) {
      index--;
    }
    Part.Builder part = Part.newBuilder().setOffsetBytes(start);
    for (; sent < end && part.getSpansCount() < SPANS_MAX; index++) {
      int stop = index + 1 < spans.size() ? Math.min(end, spans.get(index + 1).start) : end;
      part.addSpansBuilder().setSpeaker(spans.get(index).speaker).setBytes(stop - sent);
      sent = stop;
    }
    if (part.getSpansCount() == 0) {
      part.addSpans(PartSpan.getDefaultInstance());
    }
    return part.setBody(text.substring(start, sent));
  }
}
