package io.caxton.client.failure;

import io.caxton.v1.ErrorReason;
import io.caxton.v1.ErrorRule;
import io.caxton.v1.Errors;
import java.util.EnumMap;
import java.util.Map;

/** What the error registry says of each reason. */
public final class Reasons {
  private static final Map<ErrorReason, ErrorRule> RULES = new EnumMap<>(ErrorReason.class);

  static {
    for (var value : ErrorReason.getDescriptor().getValues()) {
      RULES.put(ErrorReason.valueOf(value), value.getOptions().getExtension(Errors.rule));
    }
  }

  private Reasons() {}

  /** An unknown reason of a newer server is neither definite, conclusive nor retried. */
  public static ErrorRule rule(ErrorReason reason) {
    return RULES.getOrDefault(reason, ErrorRule.getDefaultInstance());
  }

  static boolean definite(ErrorReason reason) {
    return rule(reason).getDefinite();
  }
}
