package io.caxton.server.http.call;

import com.google.protobuf.Descriptors.MethodDescriptor;
import io.caxton.v1.NodeGrpc;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The public calls by address: noun and verb, as {@code tasks/submit} for {@code
 * Tasks.SubmitTasks}. A noun that is not the service's own, but has several calls there, is an
 * address too: {@code queues/put} for {@code Tasks.PutQueue}. The full names, as in {@code
 * tasks/put-queue}, always work. Immutable.
 */
public final class Endpoints {
  private final Map<String, Endpoint> byAddress = new LinkedHashMap<>();
  private final Map<String, Endpoint> byAnyName = new HashMap<>();

  /**
   * @param services with all that a call has to pass
   */
  public Endpoints(List<ServerServiceDefinition> services) {
    for (ServerServiceDefinition service : services) {
      // What nodes ask each other is for nobody else.
      if (!service.getServiceDescriptor().getName().equals(NodeGrpc.SERVICE_NAME)) {
        add(service);
      }
    }
  }

  private void add(ServerServiceDefinition service) {
    List<Endpoint> endpoints = new ArrayList<>();
    for (ServerMethodDefinition<?, ?> method : service.getMethods()) {
      endpoints.add(Endpoint.of(method));
    }
    endpoints.sort(
        (a, b) -> Integer.compare(a.description().getIndex(), b.description().getIndex()));
    Set<String> once = new HashSet<>();
    Set<String> often = new HashSet<>();
    for (Endpoint endpoint : endpoints) {
      String noun = noun(endpoint.description());
      if (!once.add(noun)) {
        often.add(noun);
      }
    }
    // runs/list-effects was released as the only call for effects, and keeps its address.
    often.remove("Effect");
    for (Endpoint endpoint : endpoints) {
      MethodDescriptor method = endpoint.description();
      String address = address(method, often.contains(noun(method)));
      if (byAddress.put(address, endpoint) != null) {
        throw new IllegalStateException("two calls have the address " + address);
      }
      byAnyName.put(plain(address), endpoint);
      byAnyName.put(plain(method.getService().getName() + "/" + method.getName()), endpoint);
    }
  }

  private static String address(MethodDescriptor method, boolean nounHasSeveral) {
    String service = dashed(method.getService().getName());
    String noun = noun(method);
    String verb = dashed(verb(method));
    if (noun.isEmpty()) {
      return verb;
    }
    if (noun.equals(singular(method.getService().getName()))) {
      return service + "/" + verb;
    }
    return nounHasSeveral
        ? dashed(plural(noun)) + "/" + verb
        : service + "/" + dashed(method.getName());
  }

  static String verb(MethodDescriptor method) {
    return method.getName().split("(?<=[a-z])(?=[A-Z])", 2)[0];
  }

  /** Of one thing; empty if the verb stands alone. */
  private static String noun(MethodDescriptor method) {
    return singular(method.getName().substring(verb(method).length()));
  }

  private static String singular(String noun) {
    if (noun.endsWith("ies")) {
      return noun.substring(0, noun.length() - 3) + "y";
    }
    return noun.endsWith("s") ? noun.substring(0, noun.length() - 1) : noun;
  }

  private static String plural(String noun) {
    return noun.endsWith("y") ? noun.substring(0, noun.length() - 1) + "ies" : noun + "s";
  }

  private static String dashed(String name) {
    return String.join("-", name.split("(?<=[a-z])(?=[A-Z])")).toLowerCase(Locale.ROOT);
  }

  private static String plain(String address) {
    return address.replace("-", "").replace("_", "").toLowerCase(Locale.ROOT);
  }

  /** Case, dashes and underscores do not count. */
  public Optional<Endpoint> find(String address) {
    return Optional.ofNullable(byAnyName.get(plain(address)));
  }

  /** In the order of the protocol. */
  public Map<String, Endpoint> all() {
    return Collections.unmodifiableMap(byAddress);
  }

  Endpoint named(String service, String method) {
    return find(service + "/" + method).orElseThrow();
  }
}
