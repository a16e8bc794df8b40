package io.caxton.client.failure;

import com.google.protobuf.Any;
import com.google.protobuf.Duration;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.BadRequest;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import io.caxton.client.failure.CallFailure.Cause;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.Errors;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The one class that speaks gRPC Status: turns what gRPC throws into a {@link CallFailure}. */
public final class GrpcErrors {
  static final String DOMAIN = "caxton.v1";

  private GrpcErrors() {}

  /** Builds an error in the form in which a server sends it. */
  public static StatusRuntimeException of(ErrorReason reason, String message) {
    return StatusProto.toStatusRuntimeException(
        com.google.rpc.Status.newBuilder()
            .setCode(
                reason.getValueDescriptor().getOptions().getExtension(Errors.rule).getGrpcCode())
            .setMessage(message)
            .addDetails(
                Any.pack(ErrorInfo.newBuilder().setDomain(DOMAIN).setReason(reason.name()).build()))
            .build());
  }

  /**
   * @param sent whether the request may have left this process; if not, the failure is definite
   */
  public static CallFailure failure(Throwable error, boolean sent) {
    Status status = Status.fromThrowable(error);
    com.google.rpc.Status details = StatusProto.fromThrowable(error);
    if (details == null) {
      return bare(status, sent);
    }
    try {
      return detailed(details, status, sent);
    } catch (InvalidProtocolBufferException garbled) {
      return bare(status, sent);
    }
  }

  private static CallFailure detailed(com.google.rpc.Status details, Status status, boolean sent)
      throws InvalidProtocolBufferException {
    ErrorInfo info = null;
    int retryMillis = 0;
    List<CallFailure.Violation> violations = new ArrayList<>();
    for (Any any : details.getDetailsList()) {
      if (any.is(ErrorInfo.class)) {
        info = any.unpack(ErrorInfo.class);
      } else if (any.is(RetryInfo.class)) {
        retryMillis = millis(any.unpack(RetryInfo.class).getRetryDelay());
      } else if (any.is(BadRequest.class)) {
        for (BadRequest.FieldViolation field :
            any.unpack(BadRequest.class).getFieldViolationsList()) {
          violations.add(new CallFailure.Violation(field.getField(), field.getDescription()));
        }
      }
    }
    if (info == null || !info.getDomain().equals(DOMAIN)) {
      return bare(status, sent);
    }
    ErrorReason reason = reason(info.getReason());
    if (reason == ErrorReason.ERROR_REASON_UNSPECIFIED) {
      // Of a newer server, which also says whether it is definite.
      boolean definite = Boolean.parseBoolean(info.getMetadataOrDefault("definite", "false"));
      return bare(status, sent && !definite)
          .withMessage(info.getReason() + ": " + status.getDescription());
    }
    return new CallFailure(
        Cause.REFUSED,
        reason,
        Reasons.definite(reason),
        details.getMessage(),
        retryMillis,
        violations,
        info.getMetadataMap());
  }

  /** Between 0 and a minute, whatever was sent. */
  private static int millis(Duration delay) {
    long millis = Math.clamp(delay.getSeconds(), 0, 60) * 1_000L + delay.getNanos() / 1_000_000;
    return (int) Math.clamp(millis, 0L, 60_000L);
  }

  private static ErrorReason reason(String name) {
    try {
      return ErrorReason.valueOf(name);
    } catch (IllegalArgumentException ofNewerServer) {
      return ErrorReason.ERROR_REASON_UNSPECIFIED;
    }
  }

  /** What gRPC itself says, or something between us and the server. */
  private static CallFailure bare(Status status, boolean sent) {
    String message =
        status.getCode() + (status.getDescription() == null ? "" : ": " + status.getDescription());
    if (status.getCause() != null && status.getCause().getMessage() != null) {
      message += " (" + status.getCause().getMessage() + ")";
    }
    return switch (status.getCode()) {
      // CANCELLED too: whoever cancels on our own side does not wait for the answer.
      case UNAVAILABLE, CANCELLED -> CallFailure.of(Cause.CONNECTION, !sent, message);
      case DEADLINE_EXCEEDED -> CallFailure.of(Cause.TIMEOUT, !sent, message);
      case INTERNAL, UNKNOWN, ABORTED -> CallFailure.of(Cause.FAULT, !sent, message);
      case UNIMPLEMENTED ->
          new CallFailure(
              Cause.REFUSED, ErrorReason.UNSUPPORTED, true, message, 0, List.of(), Map.of());
      case UNAUTHENTICATED, PERMISSION_DENIED -> CallFailure.of(Cause.PROTOCOL, true, message);
      default -> CallFailure.of(Cause.PROTOCOL, !sent, message);
    };
  }
}
