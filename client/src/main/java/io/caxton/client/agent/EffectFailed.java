package io.caxton.client.agent;

/**
 * An effect has used up its tries. Unless it is caught the task is DEAD; a redrive gives it new
 * ones.
 */
public final class EffectFailed extends OperationFailed {
  private static final long serialVersionUID = 1;

  public EffectFailed(String key, String failure) {
    super("effect '" + key + "' failed: " + failure);
  }

  public EffectFailed(String key, String failure, Details details) {
    super("effect '" + key + "' failed: " + failure, details);
  }
}
