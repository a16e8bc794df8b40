package io.caxton.client.codec;

/** This client cannot decrypt a value. A worker releases the task without using an attempt. */
public final class UnreadablePayload extends RuntimeException {
  private static final long serialVersionUID = 1;

  public UnreadablePayload(String problem) {
    super(
        "cannot decrypt a value: "
            + problem
            + ". Check CAXTON_ENCRYPTION_KEY_FILE or the client's payload codec");
  }
}
