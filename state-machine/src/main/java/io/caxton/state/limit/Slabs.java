package io.caxton.state.limit;

/** How large the arrays are in which rows and bodies wait for a snapshot. */
public final class Slabs {
  private static final int BYTES_MIN = 4 << 10;
  private static final int SMALL_BYTES_MAX = 256 << 10;

  /**
   * With its header it fills one region of the server's heap. G1 never copies such an array, and
   * frees it without a full collection.
   */
  private static final int REGION_BYTES = (4 << 20) - 64;

  private Slabs() {}

  /** The next one, when those in use have so many bytes: no more is left empty than is held. */
  public static int nextBytes(long heldBytes) {
    return heldBytes >= REGION_BYTES
        ? REGION_BYTES
        : Math.clamp(heldBytes, BYTES_MIN, SMALL_BYTES_MAX);
  }
}
