package io.caxton.state.frame;

import io.caxton.v1.Command;
import java.util.List;
import java.util.function.Predicate;

/**
 * Whether a command is audited, and the only fields that its entry may copy. Entries are replicated
 * state, so a change for a released command needs a feature level.
 *
 * @param paths the entry's target, followed by its details
 * @param always whether it is audited even while access control is off
 */
public record Audit(List<String> paths, Predicate<Command> applies, boolean always) {
  /** Starts the path of a field of the response. Other paths start at the request. */
  public static final String REPLY = "reply.";

  /** For the ordinary work of clients and agents. */
  public static final Audit NONE = new Audit(List.of(), command -> false, false);

  public static Audit of(String... paths) {
    return new Audit(List.of(paths), command -> true, false);
  }

  public static Audit alwaysOf(String... paths) {
    return new Audit(List.of(paths), command -> true, true);
  }

  public Audit onlyIf(Predicate<Command> condition) {
    return new Audit(paths, condition, always);
  }

  public boolean covers(Command command, boolean recording) {
    return (recording || always) && applies.test(command);
  }
}
