package io.caxton.client.cli.run;

import com.google.protobuf.ByteString;
import io.caxton.client.cli.text.Names;
import io.caxton.client.cli.text.Sheet;
import io.caxton.client.console.Text;
import io.caxton.text.Envelope;
import io.caxton.v1.Charge;
import io.caxton.v1.EffectState;
import io.caxton.v1.EntryKind;
import io.caxton.v1.Question;
import io.caxton.v1.QuestionState;
import io.caxton.v1.RecordedEffect;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Describes the entries of a run's history. {@code Table} and {@code Sheet} escape control
 * characters.
 */
record EntryText(boolean whole) {
  private static final int CHARACTERS_MAX = 60;
  private static final int KEYS_MAX = 10;

  /** A UTF-8 prefix of this size has more complete characters than are shown. */
  static final int BYTES_NEEDED = 4 * (CHARACTERS_MAX + 1);

  static String kind(RecordedEffect entry) {
    return switch (entry.getKind()) {
      case UNRECOGNIZED -> "?";
      case ENTRY_KIND_BUFFERED_SIGNAL -> "signal";
      default -> Names.of(entry.getKind().getValueDescriptor()).toLowerCase(Locale.ROOT);
    };
  }

  static String state(RecordedEffect entry) {
    if (entry.getKind() == EntryKind.ENTRY_KIND_BUFFERED_SIGNAL) {
      return "BUFFERED";
    }
    if (entry.getTimedOut()) {
      return "TIMED_OUT";
    }
    if (entry.getCancelled()) {
      return "CANCELLED";
    }
    return entry.getState() == EffectState.UNRECOGNIZED
        ? "?"
        : Names.of(entry.getState().getValueDescriptor());
  }

  /** A signal can arrive before its wait begins, in which case the wait takes no time. */
  static String duration(long begunMillis, long endedMillis) {
    return begunMillis == 0 || endedMillis == 0
        ? ""
        : Text.millis((double) Math.max(0, endedMillis - begunMillis));
  }

  static String keys(List<String> keys) {
    return keys.size() <= KEYS_MAX
        ? String.join(", ", keys)
        : String.join(", ", keys.subList(0, KEYS_MAX))
            + " and "
            + (keys.size() - KEYS_MAX)
            + " more";
  }

  static String charges(List<Charge> charges) {
    return charges.stream()
        .map(
            one ->
                one.getAmount()
                    + " "
                    + one.getUnit()
                    + (one.getCapsOnly() ? "" : " (" + one.getKey() + ")"))
        .collect(Collectors.joining(", "));
  }

  static String labeled(String label, String value) {
    return value.isEmpty() ? "" : label + " " + value;
  }

  static String joined(String... parts) {
    return Stream.of(parts).filter(part -> !part.isEmpty()).collect(Collectors.joining("; "));
  }

  String details(RecordedEffect entry) {
    FailureRecord failure = FailureRecord.of(entry);
    return joined(
        subject(entry),
        entry.getTries() > 1 ? entry.getTries() + " tries" : "",
        entry.getUnknowns() > 0 ? Text.plural(entry.getUnknowns(), "unknown outcome") : "",
        entry.getSettled(),
        labeled("reserved", charges(entry.getReservedList())),
        labeled("cost", charges(entry.getSpentList())),
        shortened(entry.getFailure()).contains(failure.type()) ? "" : shortened(failure.type()),
        labeled("status", shortened(failure.status())),
        entry.getTimedOut() || entry.getCancelled() ? "" : shortened(entry.getFailure()),
        labeled("result", result(entry)),
        labeled("kept result", keptResult(entry, failure)));
  }

  Sheet sheet(RecordedEffect entry) {
    FailureRecord failure = FailureRecord.of(entry);
    return new Sheet()
        .line("key", entry.getKey())
        .line("kind", kind(entry))
        .line("state", state(entry) + (entry.getReused() ? " (reused from the original run)" : ""))
        .line("details", subject(entry))
        .line("permits", entry.getQuestion().getAsked().getPermits())
        .line("started", Names.wall(entry.getBegunWallMillis()))
        .line("duration", duration(entry.getBegunWallMillis(), entry.getEndedWallMillis()))
        .line("agent", entry.getAgentId())
        .line("tries", entry.getTries())
        .line("unknown outcomes", entry.getUnknowns())
        .line("settled", entry.getSettled())
        .line("reserved", charges(entry.getReservedList()))
        .line("cost", charges(entry.getSpentList()))
        .line("failure", entry.getFailure())
        .line("failure type", failure.type())
        .line("failure status", failure.status())
        .line("result", result(entry))
        .line("kept result", keptResult(entry, failure))
        .block("Traceback", failure.traceback());
  }

  /** What a call returned that the handler could not use. */
  private String keptResult(RecordedEffect entry, FailureRecord failure) {
    return entry.getState() == EffectState.EFFECT_STATE_UNKNOWN
            && failure.equals(FailureRecord.NONE)
        ? value(entry.getResult())
        : "";
  }

  private String result(RecordedEffect entry) {
    return entry.getState() == EffectState.EFFECT_STATE_DONE && !entry.hasQuestion()
        ? value(entry.getResult())
        : "";
  }

  private String subject(RecordedEffect entry) {
    boolean waiting = entry.getState() == EffectState.EFFECT_STATE_WAITING;
    String due = Names.wall(entry.getDueWallMillis());
    return switch (entry.getKind()) {
      // A recorded time has no result: its value is the time at which it was recorded.
      case ENTRY_KIND_VALUE ->
          entry.getResult().isEmpty()
              ? labeled("time", Names.wall(entry.getEndedWallMillis()))
              : "";
      case ENTRY_KIND_SLEEP -> labeled("until", due);
      case ENTRY_KIND_SIGNAL ->
          joined("name " + entry.getName(), waiting ? labeled("times out at", due) : "");
      case ENTRY_KIND_BUFFERED_SIGNAL -> "name " + entry.getName() + "; not consumed";
      case ENTRY_KIND_CHILD ->
          joined(labeled("task", entry.getChildId()), entry.getDetached() ? "detached" : "");
      case ENTRY_KIND_CLEANUP ->
          waiting
              ? "runs if the task is cancelled"
              : labeled("task", entry.getCancelled() ? "" : entry.getChildId());
      case ENTRY_KIND_QUESTION ->
          joined(waiting ? "id " + entry.getChildId() : "", question(entry.getQuestion()));
      case ENTRY_KIND_ANY, ENTRY_KIND_ALL ->
          joined(
              labeled(
                  "of",
                  whole ? String.join(", ", entry.getMembersList()) : keys(entry.getMembersList())),
              labeled("winner", entry.getWinner()));
      default -> "";
    };
  }

  private String question(Question question) {
    return joined(
        shortened(question.getAsked().getText()),
        question.getState() == QuestionState.QUESTION_STATE_EXPIRED ? "expired" : "",
        labeled("answer", shortened(question.getAnswer())),
        labeled("by", question.getAnsweredBy()));
  }

  String value(ByteString bytes) {
    if (whole || bytes.size() < BYTES_NEEDED || Envelope.is(bytes)) {
      return shortened(Names.bytes(bytes));
    }
    // The server may have cut the last character in two, so only the part that is shown must be
    // text.
    String shown = shortened(bytes.toStringUtf8());
    return shown.indexOf('\ufffd') < 0 ? shown : "(not text)";
  }

  String shortened(String stored) {
    String text = Envelope.shown(stored);
    return whole || text.codePointCount(0, text.length()) <= CHARACTERS_MAX
        ? text
        : text.substring(0, text.offsetByCodePoints(0, CHARACTERS_MAX)) + "...";
  }
}
