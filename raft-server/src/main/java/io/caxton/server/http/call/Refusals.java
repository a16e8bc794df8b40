package io.caxton.server.http.call;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.BadRequest;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import io.caxton.server.error.RefusedException;
import io.caxton.v1.Detail;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.Refusal;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.protobuf.StatusProto;

/** Reads from a gRPC status why a call was refused. */
final class Refusals {
  private Refusals() {}

  static RefusedException of(Status status, Metadata trailers) {
    com.google.rpc.Status told = StatusProto.fromStatusAndTrailers(status, trailers);
    Refusal.Builder refusal = Refusal.newBuilder().setMessage(told.getMessage());
    try {
      for (Any detail : told.getDetailsList()) {
        add(detail, refusal);
      }
    } catch (InvalidProtocolBufferException e) {
      refusal.clearReason();
    }
    return RefusedException.of(
        refusal.getReason() == ErrorReason.ERROR_REASON_UNSPECIFIED
            ? unanswered(status)
            : refusal.build());
  }

  private static void add(Any detail, Refusal.Builder refusal)
      throws InvalidProtocolBufferException {
    if (detail.is(ErrorInfo.class)) {
      ErrorInfo info = detail.unpack(ErrorInfo.class);
      refusal.setReason(reason(info.getReason()));
      info.getMetadataMap()
          .forEach(
              (key, value) -> {
                // The reason says it, and the delay has a detail of its own.
                if (!key.equals("definite") && !key.equals("retry_millis")) {
                  refusal.addDetails(Detail.newBuilder().setKey(key).setValue(value));
                }
              });
    } else if (detail.is(BadRequest.class)) {
      refusal.setField(detail.unpack(BadRequest.class).getFieldViolations(0).getField());
    } else if (detail.is(RetryInfo.class)) {
      com.google.protobuf.Duration delay = detail.unpack(RetryInfo.class).getRetryDelay();
      long millis = delay.getSeconds() * 1_000 + delay.getNanos() / 1_000_000;
      refusal.addDetails(
          Detail.newBuilder().setKey("retry_millis").setValue(Long.toString(millis)));
    }
  }

  /** A node of a newer build may know more. */
  private static ErrorReason reason(String name) {
    try {
      return ErrorReason.valueOf(name);
    } catch (IllegalArgumentException unknown) {
      return ErrorReason.INTERNAL;
    }
  }

  /** The connection broke, or nothing came in time: it may have been done. */
  private static Refusal unanswered(Status status) {
    return Refusal.newBuilder()
        .setReason(ErrorReason.OUTCOME_UNKNOWN)
        .setMessage(
            "this node forwarded the request to the leader but got no response: "
                + status.getCode())
        .build();
  }
}
