package io.caxton.state.audit;

import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.fleet.Fleets;
import io.caxton.state.frame.Audit;
import io.caxton.state.frame.CommandKind;
import io.caxton.v1.AuditEntry;
import io.caxton.v1.ChangeFoundTasks;
import io.caxton.v1.Command;
import io.caxton.v1.Detail;
import io.caxton.v1.MessageId;
import io.caxton.v1.Question;
import io.caxton.v1.Reply;
import io.caxton.v1.RoleBinding;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Builds the audit entry of a command from the fields that its {@link Audit} lists. */
final class AuditEntries {
  private static final int CODE_POINTS_MAX = 1_000;

  private AuditEntries() {}

  /** The name of the call that clients make for this command. */
  static String action(CommandKind<?, ?> kind) {
    return kind.requestType() == ChangeFoundTasks.getDescriptor()
        ? "ChangeTasks"
        : kind.requestType().getName().replace("Request", "");
  }

  static AuditEntry.Builder describe(
      CommandKind<?, ?> kind, Command command, Reply reply, Fleets fleets) {
    int number = command.getRequestCase().getNumber();
    Message request = kind.request(command);
    Message response = (Message) reply.getField(Reply.getDescriptor().findFieldByNumber(number));
    AuditEntry.Builder entry =
        AuditEntry.newBuilder().setAction(action(kind)).setError(reply.getRefusal().getReason());
    Map<String, String> details = new TreeMap<>();
    List<String> paths = kind.audit().paths();
    for (String path : paths) {
      List<String> values =
          (path.startsWith(Audit.REPLY)
                  ? values(response, path.substring(Audit.REPLY.length()))
                  : values(request, path))
              .map(AuditEntries::text)
              .toList();
      if (path.equals(paths.getFirst())) {
        targets(entry, details, values);
      } else {
        details.put(path.substring(path.lastIndexOf('.') + 1), String.join(",", values));
      }
    }
    if (request instanceof AuditEntry given) {
      entry.setAction(given.getAction()).setErrorValue(given.getErrorValue());
      given.getDetailsList().forEach(detail -> details.put(detail.getKey(), detail.getValue()));
    } else {
      kind.fleetOf(request).ifPresent(entry::setFleet);
    }
    if (response.getDescriptorForType().findFieldByName("results") != null) {
      long rejected = values(response, "results.refusal").count();
      details.put("rejected", rejected == 0 ? "" : Long.toString(rejected));
    }
    if (reply.hasAnswerQuestion()) {
      answer(
          details, fleets.get(entry.getFleet()).table(FleetTable.QUESTIONS).get(entry.getTarget()));
    }
    details.values().removeIf(String::isEmpty);
    details.forEach(
        (key, value) ->
            entry.addDetails(Detail.newBuilder().setKey(key).setValue(shortened(value))));
    return entry;
  }

  private static void targets(
      AuditEntry.Builder entry, Map<String, String> details, List<String> targets) {
    entry.setTarget(targets.isEmpty() ? "" : shortened(targets.getFirst()));
    if (targets.size() > 1) {
      details.put("count", Integer.toString(targets.size()));
      details.put("targets", String.join(",", targets));
    }
  }

  /** A free-text answer may be a password or personal data, so only a choice is copied. */
  private static void answer(Map<String, String> details, Question question) {
    details.put("answer", question.getAsked().getChoicesCount() > 0 ? question.getAnswer() : "");
    details.put("asked_by", question.getAskedBy());
    details.put("claimed_by", question.getClaimedBy());
    details.put("permits_sha256", question.getPermitsSha256());
    details.put("subject", question.getSubject());
  }

  /** The values at a dotted path. Unset fields have none, except that a plain boolean is false. */
  private static Stream<?> values(Message message, String path) {
    String[] parts = path.split("[.]", 2);
    FieldDescriptor field = message.getDescriptorForType().findFieldByName(parts[0]);
    Object value = message.getField(field);
    Stream<?> values =
        value instanceof List<?> list
            ? list.stream()
            : Stream.of(value)
                .filter(
                    one ->
                        message.hasField(field)
                            || (one instanceof Boolean && !field.hasPresence()));
    return parts.length == 1 ? values : values.flatMap(inner -> values((Message) inner, parts[1]));
  }

  private static String text(Object value) {
    return switch (value) {
      case RoleBinding role ->
          role.getFleet()
              + ':'
              + role.getRole().name().replace("FLEET_ROLE_", "").toLowerCase(Locale.ROOT);
      case MessageId id -> id.getConversationId() + '#' + id.getSeq();
      case EnumValueDescriptor constant -> constant.getName();
      default -> value.toString();
    };
  }

  private static String shortened(String text) {
    return text.codePointCount(0, text.length()) <= CODE_POINTS_MAX
        ? text
        : text.substring(0, text.offsetByCodePoints(0, CODE_POINTS_MAX)) + '…';
  }
}
