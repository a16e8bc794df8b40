package io.caxton.jepsen.workload.documents;

import io.caxton.jepsen.checker.SequentialModel;
import io.caxton.jepsen.history.Operation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A map from names to values that begins empty, with atomic conditional batches. */
public final class DocumentsModel implements SequentialModel<Map<Object, Object>> {
  static final Long ABSENT = 0L;

  @Override
  public Map<Object, Object> initial() {
    return Map.of();
  }

  @Override
  public Optional<Map<Object, Object>> step(Map<Object, Object> state, Operation operation) {
    return switch (operation.f()) {
      case "read" -> ifAnswered(operation, state, state);
      case "purge" -> ifAnswered(operation, (long) state.size(), Map.of());
      case "write" -> write(state, operation);
      default -> throw new IllegalArgumentException("not an operation on documents: " + operation);
    };
  }

  private static Optional<Map<Object, Object>> write(
      Map<Object, Object> state, Operation operation) {
    Map<?, ?> conditions = (Map<?, ?>) operation.in("if");
    boolean hold =
        conditions.keySet().stream()
            .allMatch(name -> state.getOrDefault(name, ABSENT).equals(conditions.get(name)));
    Map<Object, Object> written = new HashMap<>(state);
    written.putAll((Map<?, ?>) operation.in("set"));
    written.values().removeIf(ABSENT::equals);
    return ifAnswered(operation, hold, hold ? written : state);
  }

  private static Optional<Map<Object, Object>> ifAnswered(
      Operation operation, Object expected, Map<Object, Object> next) {
    return operation.unknown() || expected.equals(operation.output())
        ? Optional.of(next)
        : Optional.empty();
  }

  /** A write that was never read can still explain a failed condition, so none is left out. */
  @Override
  public List<Operation> relevant(List<Operation> operations) {
    return operations;
  }
}
