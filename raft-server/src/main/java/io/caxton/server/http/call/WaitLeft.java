package io.caxton.server.http.call;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;

/** A call that waits for something is sent again with what is left of its wait. */
final class WaitLeft {
  private WaitLeft() {}

  /**
   * @param mayBeDone an earlier try may have been granted something, whose lease runs: the stored
   *     outcome would answer only after the wait
   */
  static Message of(Message request, long waitedMillis, boolean mayBeDone) {
    FieldDescriptor wait = request.getDescriptorForType().findFieldByName("wait_millis");
    if (wait == null || !request.hasField(wait)) {
      return request;
    }
    long leftMillis = mayBeDone ? 0 : (int) request.getField(wait) - waitedMillis;
    // For some calls 0 is the usual wait.
    return request.toBuilder().setField(wait, (int) Math.max(1, leftMillis)).build();
  }
}
