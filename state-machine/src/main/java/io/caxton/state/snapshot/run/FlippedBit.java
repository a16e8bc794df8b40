package io.caxton.state.snapshot.run;

/** Locates one flipped bit in a page from the difference between its actual and expected CRC32C. */
final class FlippedBit {
  private static final int POLYNOMIAL = 0x82F63B78;

  private FlippedBit() {}

  /** Corrects the page, or returns false if no single bit explains the difference. */
  static boolean correct(byte[] page, int expectedChecksum) {
    int difference = RunFooter.checksum(page, page.length) ^ expectedChecksum;
    int effect = 1;
    for (int bit = page.length * Byte.SIZE - 1; bit >= 0; bit--) {
      effect = (effect >>> 1) ^ ((effect & 1) * POLYNOMIAL);
      if (effect == difference) {
        page[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
        return true;
      }
    }
    return false;
  }
}
