package io.caxton.state.limit;

/** The state is at a feature level that this build does not know: it must not go on with it. */
public final class NewerLevelException extends IllegalStateException {
  private static final long serialVersionUID = 1L;

  public NewerLevelException(int level) {
    super(
        "the cluster is at feature level "
            + level
            + ", but this version of Caxton supports levels up to "
            + FeatureLevel.NEWEST
            + ": upgrade this node to the version that the other nodes run");
  }
}
