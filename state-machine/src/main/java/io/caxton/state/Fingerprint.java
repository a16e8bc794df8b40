package io.caxton.state;

import com.google.protobuf.Message;
import io.caxton.state.hash.Hash64;
import io.caxton.v1.Command;

/**
 * The hash by which a repeated request is recognised as the same: of its bytes without call and
 * wait_millis. Made where the command is made; any thread.
 */
public final class Fingerprint {
  // Field 1, length-delimited: the call stands first in every request that has one.
  private static final int CALL_TAG = 10;

  private Fingerprint() {}

  /** Of the command's request; never 0. */
  public static long of(Command command) {
    byte[] bytes = Commands.kind(command).compared(command).toByteArray();
    long hash =
        Hash64.of(bytes, callBytes(bytes), bytes.length, command.getRequestCase().getNumber());
    return hash == 0 ? 1 : hash;
  }

  /** Of a whole request and its type, for calls that are not compared as commands; never 0. */
  public static long ofRequest(Message request) {
    long hash =
        Hash64.of(request.getDescriptorForType().getName(), Hash64.of(request.toByteArray()));
    return hash == 0 ? 1 : hash;
  }

  /** The length of the leading call field; 0 if there is none. */
  private static int callBytes(byte[] bytes) {
    if (bytes.length == 0 || bytes[0] != CALL_TAG) {
      return 0;
    }
    int length = 0;
    int at = 1;
    for (int shift = 0; ; shift += 7, at++) {
      length |= (bytes[at] & 0x7F) << shift;
      if (bytes[at] >= 0) {
        return at + 1 + length;
      }
    }
  }
}
