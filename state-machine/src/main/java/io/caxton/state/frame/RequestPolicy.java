package io.caxton.state.frame;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Message;
import io.caxton.state.fleet.Fleets;
import io.caxton.v1.CallPolicy;
import io.caxton.v1.Policies;
import java.util.Optional;

/** The policy of the call that takes one type of request, and the only look-up of its fleet. */
public final class RequestPolicy {
  private final CallPolicy declared;
  private final boolean streamed;
  // Null if the fleet is at the top level.
  private final FieldDescriptor holder;
  // Null if the request concerns the whole cluster.
  private final FieldDescriptor fleet;

  public RequestPolicy(Descriptor request) {
    Optional<MethodDescriptor> rpc =
        request.getFile().getServices().stream()
            .flatMap(service -> service.getMethods().stream())
            .filter(call -> call.getInputType() == request)
            .findFirst();
    streamed = rpc.filter(MethodDescriptor::isClientStreaming).isPresent();
    declared =
        rpc.map(call -> call.getOptions().getExtension(Policies.policy))
            .orElse(CallPolicy.getDefaultInstance());
    holder = request.findFieldByName(declared.getFleetIn());
    fleet = (holder == null ? request : holder.getMessageType()).findFieldByName("fleet");
  }

  public boolean isRateExempt() {
    return declared.getRateExempt();
  }

  public boolean hasFleet() {
    return fleet != null;
  }

  /** Empty for a request to the whole cluster, and for the later messages of a stream. */
  public Optional<String> fleetOf(Message request) {
    if (fleet == null || (streamed && holder != null && !request.hasField(holder))) {
      return Optional.empty();
    }
    Message named = holder == null ? request : (Message) request.getField(holder);
    return Optional.of(Fleets.nameOf((String) named.getField(fleet)));
  }
}
