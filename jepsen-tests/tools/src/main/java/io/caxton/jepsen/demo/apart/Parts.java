package io.caxton.jepsen.demo.apart;

import io.caxton.client.value.Content;
import io.caxton.client.value.Fields;
import io.caxton.jepsen.client.RawCall;
import io.caxton.jepsen.node.TestNode;
import io.caxton.jepsen.workload.Calls;
import io.caxton.v1.GetValueRequest;
import io.caxton.v1.GetValueResponse;
import io.caxton.v1.Page;
import io.caxton.v1.ReadOptions;
import io.caxton.v1.UpdateValuesRequest;
import io.caxton.v1.UpdateValuesResponse;
import io.caxton.v1.ValuesGrpc;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Asks the nodes of a part themselves, whoever leads. */
final class Parts {
  private static final ReadOptions STALE =
      ReadOptions.newBuilder().setConsistency(ReadOptions.Consistency.STALE).build();

  private Parts() {}

  /** The count that all of these nodes have reached. */
  static long shown(List<TestNode> part, String value) {
    return part.stream()
        .mapToLong(
            node -> read(node, value, true).map(content -> content.count("messages")).orElse(0L))
        .min()
        .orElseThrow();
  }

  /** Both fields, at the first of these nodes that takes it. */
  static UpdateValuesResponse set(String value, List<TestNode> part, String text) {
    RawCall<?, ?> call =
        new RawCall<>(
            ValuesGrpc.getUpdateValuesMethod(),
            UpdateValuesRequest.newBuilder()
                .setWriter(value + text)
                .setNumber(1)
                .setAllowApart(true)
                .addUpdates(
                    Fields.update(value, Fields.set("motto", text), Fields.set("owner", text)))
                .build());
    return (UpdateValuesResponse)
        Calls.untilPresent(
                Late.PATIENCE,
                () ->
                    part.stream()
                        .flatMap(node -> call.send(node.raw()).response().stream())
                        .findFirst())
            .orElseThrow(() -> new Late(ids(part) + " to take an update"));
  }

  /** The value, if the states of all nodes have the same. */
  static Optional<Content> agreed(List<TestNode> nodes, String value) {
    List<Content> all = nodes.stream().flatMap(node -> read(node, value, false).stream()).toList();
    return all.size() == nodes.size() && all.stream().map(Content::entries).distinct().count() == 1
        ? Optional.of(all.getFirst())
        : Optional.empty();
  }

  private static Optional<Content> read(TestNode node, String value, boolean withKept) {
    node.raw().reconnect();
    GetValueRequest request =
        GetValueRequest.newBuilder()
            .setName(value)
            .setRead(STALE)
            .setAllowApart(withKept)
            .setPage(Page.newBuilder().setSize(1_000))
            .build();
    return new RawCall<>(ValuesGrpc.getGetValueMethod(), request)
        .send(node.raw())
        .response()
        .map(GetValueResponse.class::cast)
        .map(
            answer ->
                new Content(
                    answer.getValue(),
                    answer.getEntriesList(),
                    answer.getInfo(),
                    Optional.empty()));
  }

  static String ids(List<TestNode> nodes) {
    return nodes.stream().map(TestNode::id).sorted().collect(Collectors.joining(" "));
  }
}
