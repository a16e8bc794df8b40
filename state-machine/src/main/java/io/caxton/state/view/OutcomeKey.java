package io.caxton.state.view;

import io.caxton.v1.Call;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** Names a stored outcome. */
public record OutcomeKey(long sessionId, long sequence) {
  /**
   * Where an idempotency key's outcome is stored. The negative id keeps it apart from those of all
   * sessions.
   */
  public static OutcomeKey ofIdempotencyKey(String key) {
    try {
      ByteBuffer hash =
          ByteBuffer.wrap(
              MessageDigest.getInstance("SHA-256").digest(key.getBytes(StandardCharsets.UTF_8)));
      return new OutcomeKey(hash.getLong() | Long.MIN_VALUE, (hash.getLong() >>> 2) + 1);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JVM has SHA-256", e);
    }
  }

  /**
   * Where an identity's use of this idempotency key is stored. No call can have the negative
   * sequence.
   */
  public OutcomeKey ownedBy(String identity) {
    if (identity.isEmpty()) {
      return this;
    }
    OutcomeKey hash = ofIdempotencyKey(identity + ' ' + sessionId + ' ' + sequence);
    return new OutcomeKey(hash.sessionId, -hash.sequence);
  }

  /** The call under which a request with this idempotency key is applied once. */
  public Call keyedCall(long fingerprint) {
    return Call.newBuilder()
        .setSessionId(sessionId)
        .setSequence(sequence)
        .setFirstOpen(sequence)
        .setKeyedFingerprint(fingerprint)
        .build();
  }

  /** Both numbers are dense and small; the tables want well spread hashes. */
  @Override
  public int hashCode() {
    long mixed = (sessionId * 0x9E3779B97F4A7C15L) ^ sequence;
    mixed = (mixed ^ (mixed >>> 32)) * 0xD6E8FEB86659FD93L;
    return (int) (mixed ^ (mixed >>> 32));
  }
}
