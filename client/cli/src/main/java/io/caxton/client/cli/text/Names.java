package io.caxton.client.cli.text;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.ProtoJson;
import io.caxton.text.Envelope;
import io.caxton.v1.AgentState;
import io.caxton.v1.ConversationState;
import io.caxton.v1.Label;
import io.caxton.v1.TaskState;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Between what people type and read and what the messages hold. */
public final class Names {
  private static final DateTimeFormatter WALL =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss xxx", Locale.ROOT);

  private Names() {}

  public static String of(EnumValueDescriptor value) {
    return ProtoJson.name(value);
  }

  public static String of(TaskState state) {
    return state == TaskState.UNRECOGNIZED ? "?" : ProtoJson.name(state.getValueDescriptor());
  }

  public static String of(AgentState state) {
    return state == AgentState.UNRECOGNIZED ? "?" : ProtoJson.name(state.getValueDescriptor());
  }

  public static List<TaskState> taskStates(List<String> names) {
    return names.stream()
        .map(
            name ->
                Arrays.stream(TaskState.values())
                    .filter(s -> s != TaskState.UNRECOGNIZED && of(s).equalsIgnoreCase(name))
                    .findFirst()
                    .orElseThrow(() -> unknown("task", name, TaskState.values())))
        .toList();
  }

  public static List<AgentState> agentStates(List<String> names) {
    return names.stream()
        .map(
            name ->
                Arrays.stream(AgentState.values())
                    .filter(s -> s != AgentState.UNRECOGNIZED && of(s).equalsIgnoreCase(name))
                    .findFirst()
                    .orElseThrow(() -> unknown("agent", name, AgentState.values())))
        .toList();
  }

  public static String of(ConversationState state) {
    return state == ConversationState.UNRECOGNIZED
        ? "?"
        : ProtoJson.name(state.getValueDescriptor());
  }

  public static List<ConversationState> conversationStates(List<String> names) {
    return names.stream()
        .map(
            name ->
                Arrays.stream(ConversationState.values())
                    .filter(
                        s -> s != ConversationState.UNRECOGNIZED && of(s).equalsIgnoreCase(name))
                    .findFirst()
                    .orElseThrow(() -> unknown("conversation", name, ConversationState.values())))
        .toList();
  }

  private static CommandFailure unknown(String noun, String name, Enum<?>[] all) {
    String known =
        Arrays.stream(all)
            .map(Enum::name)
            .filter(n -> !n.endsWith("UNSPECIFIED") && !n.equals("UNRECOGNIZED"))
            .map(n -> n.substring(n.indexOf("STATE_") + 6))
            .collect(Collectors.joining(", "));
    return new CommandFailure(
        ExitCode.USAGE,
        "'" + name + "' is not a valid " + noun + " state",
        "Valid states are " + known + ".");
  }

  public static List<Label> labels(Map<String, String> labels) {
    return labels.entrySet().stream()
        .sorted(Map.Entry.comparingByKey())
        .map(l -> Label.newBuilder().setKey(l.getKey()).setValue(l.getValue()).build())
        .toList();
  }

  public static String labels(List<Label> labels) {
    return labels.stream()
        .map(label -> label.getKey() + "=" + label.getValue())
        .collect(Collectors.joining(","));
  }

  /** In the zone of whoever reads it, with the offset. */
  public static String wall(long millis) {
    return wall(millis, ZoneId.systemDefault());
  }

  public static String wall(long millis, ZoneId zone) {
    return millis == 0 ? "" : Instant.ofEpochMilli(millis).atZone(zone).format(WALL);
  }

  /** Text as it is, other bytes as their number. */
  public static String bytes(ByteString bytes) {
    return Envelope.shown(bytes)
        .orElseGet(
            () ->
                bytes.isValidUtf8()
                    ? bytes.toStringUtf8()
                    : "(" + bytes.size() + " bytes, not text)");
  }
}
