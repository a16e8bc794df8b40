package io.caxton.client.codec;

import java.util.Optional;

/**
 * Encrypts the bytes of every value before it leaves the client. The methods are called
 * concurrently, also on the network thread, and must not block. See {@link AesGcmCodec}.
 */
public interface PayloadCodec {
  /**
   * May add half the size of the data plus 900 bytes.
   *
   * @param context present if the value may be sent again, as with the input of a run with an id.
   *     The same data and context must then give the same output.
   */
  byte[] encode(byte[] data, Optional<String> context);

  /** Throws any runtime exception if it cannot, with a message that says why. */
  byte[] decode(byte[] data);

  /**
   * A keyed hash of 16 bytes that a key rotation does not change. The cluster compares it instead
   * of the encoded bytes.
   */
  default Optional<byte[]> fingerprint(byte[] data, String context) {
    return Optional.empty();
  }
}
