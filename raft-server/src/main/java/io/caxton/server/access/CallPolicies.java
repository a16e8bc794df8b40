package io.caxton.server.access;

import com.google.protobuf.Descriptors;
import io.caxton.v1.CallPolicy;
import io.caxton.v1.Policies;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Reads the policy option of each call once, when the server starts. Thread-safe. */
public final class CallPolicies {
  private static final Map<String, CallPolicy> BY_NAME = new ConcurrentHashMap<>();

  private CallPolicies() {}

  /**
   * Throws if a call of Caxton has no usable policy. Health and reflection calls have an empty one.
   */
  public static CallPolicy of(MethodDescriptor<?, ?> call) {
    CallPolicy known = BY_NAME.get(call.getFullMethodName());
    return known != null
        ? known
        : BY_NAME.computeIfAbsent(call.getFullMethodName(), name -> read(call));
  }

  private static CallPolicy read(MethodDescriptor<?, ?> call) {
    if (!call.getFullMethodName().startsWith("caxton.v1.")) {
      return CallPolicy.getDefaultInstance();
    }
    Descriptors.MethodDescriptor schema =
        ((ProtoMethodDescriptorSupplier) call.getSchemaDescriptor()).getMethodDescriptor();
    if (AccessRules.of(schema).isEmpty()) {
      throw new IllegalStateException(
          call.getFullMethodName()
              + " must declare option (policy).needs, and its request must name a fleet if a fleet"
              + " role gives that permission; see policies.proto");
    }
    return schema.getOptions().getExtension(Policies.policy);
  }
}
