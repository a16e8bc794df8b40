package io.caxton.state;

import com.google.protobuf.Message;
import io.caxton.state.check.Checks;
import io.caxton.state.check.Path;
import io.caxton.state.frame.CommandKind;
import io.caxton.state.frame.Priority;
import io.caxton.v1.Call;
import io.caxton.v1.Command;
import io.caxton.v1.Refusal;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** What can be said of a command without a state, as its kind declares it; any thread. */
public final class Commands {
  /** Of a whole serialized request. */
  public static final int REQUEST_BYTES_MAX = 2 << 20;

  // What the command adds around its request.
  private static final int COMMAND_BYTES = 32;

  private static final CommandKind<?, ?>[] KINDS = Rooms.kinds();

  private Commands() {}

  public static List<CommandKind<?, ?>> kinds() {
    return Arrays.stream(KINDS).filter(Objects::nonNull).toList();
  }

  /** Null for one that this version does not know. */
  public static CommandKind<?, ?> kind(Command command) {
    return KINDS[command.getRequestCase().getNumber()];
  }

  /** Its session id is 0 if the command has none: then it comes from the leader itself. */
  public static Call call(Command command) {
    CommandKind<?, ?> kind = kind(command);
    return kind == null ? Call.getDefaultInstance() : kind.call(command);
  }

  public static Message request(Command command) {
    return kind(command).request(command);
  }

  /** Of a client's command under load. */
  public static Priority priority(Command command) {
    return kind(command).priority();
  }

  /**
   * Says before append whether a client's request is well formed: empty, or INVALID_ARGUMENT that
   * names the first wrong field, its value and the bound. What depends on the state (epochs,
   * fences, limits) is decided at apply. Commands of the leader itself are refused: it need not
   * ask.
   */
  public static Optional<Refusal> check(Command command) {
    Checks checks = new Checks();
    int bytes = command.getSerializedSize();
    CommandKind<?, ?> kind = kind(command);
    if (bytes > REQUEST_BYTES_MAX + COMMAND_BYTES) {
      checks.bytesMax(Path.ROOT, "request", bytes, REQUEST_BYTES_MAX);
    } else if (kind == null) {
      checks.fail(Path.ROOT, "request", "not given", "this field is required");
    } else {
      kind.check(checks, command);
    }
    return checks.refusal();
  }
}
