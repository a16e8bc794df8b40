package io.caxton.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.caxton.server.access.AccessRules;
import io.caxton.v1.Call;
import io.caxton.v1.MultiplexerGrpc;
import io.caxton.v1.StreamCallsRequest;
import io.caxton.v1.StreamCallsResponse;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.StatusException;
import io.grpc.protobuf.ProtoServiceDescriptorSupplier;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Makes every call of the protocol as every kind of caller. The expected outcomes come from the
 * roles reference and from invariants, not from the server's rule table.
 */
class AccessMatrixTest {
  private static final String ANONYMOUS = "";
  private static final String UNKNOWN = "unknown";

  private enum Outcome {
    ADMITTED,
    DENIED,
    UNAUTHENTICATED
  }

  @TempDir static Path directory;
  private static AccessNode node;

  @BeforeAll
  static void start() throws IOException {
    node = new AccessNode(directory);
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static List<Descriptors.MethodDescriptor> calls() throws Exception {
    List<Descriptors.MethodDescriptor> calls = new ArrayList<>();
    try (Stream<Path> files = Files.list(Path.of("../proto/src/main/proto/caxton/v1"))) {
      for (Path file : files.sorted().toList()) {
        Matcher service = Pattern.compile("(?m)^service (\\w+)").matcher(Files.readString(file));
        while (service.find()) {
          ServiceDescriptor stub =
              (ServiceDescriptor)
                  Class.forName("io.caxton.v1." + service.group(1) + "Grpc")
                      .getMethod("getServiceDescriptor")
                      .invoke(null);
          calls.addAll(
              ((ProtoServiceDescriptorSupplier) stub.getSchemaDescriptor())
                  .getServiceDescriptor()
                  .getMethods());
        }
      }
    }
    return calls;
  }

  private static String documented(String call) throws IOException {
    List<String> rows =
        Files.readAllLines(Path.of("../docs/reference/roles.md")).stream()
            .filter(row -> row.startsWith("|") && row.contains("`" + call + "`"))
            .toList();
    assertThat(rows).as("the row of %s in docs/reference/roles.md", call).hasSize(1);
    return rows.getFirst().split("\\|", -1)[1];
  }

  @Test
  void shouldHaveOneRuleForEveryCall() throws Exception {
    assertThat(calls())
        .hasSizeGreaterThan(140)
        .extracting(Descriptors.MethodDescriptor::getName)
        .doesNotHaveDuplicates();
    assertThat(calls())
        .filteredOn(call -> AccessRules.of(call).isEmpty())
        .extracting(Descriptors.MethodDescriptor::getName)
        .as("calls that AccessRules does not list")
        .isEmpty();
  }

  @Test
  void shouldAdmitExactlyTheDocumentedCallers() throws Exception {
    try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      for (String caller :
          Stream.concat(AccessNode.ROLES.stream(), Stream.of("operator", ANONYMOUS, UNKNOWN))
              .toList()) {
        BlockingClientCall<StreamCallsRequest, StreamCallsResponse> stream =
            MultiplexerGrpc.newBlockingV2Stub(node.as(caller)).streamCalls();
        List<String> multiplexed = isKnown(caller) ? stream.read().getMethodsList() : List.of();
        for (Descriptors.MethodDescriptor call : calls()) {
          if (call.getService().getName().equals("Node")) {
            // Only TLS protects these calls, so AccessClusterTest tries them.
            continue;
          }
          String allowed = documented(call.getName());
          for (String fleet : List.of("own", "other")) {
            Message request = request(call.getInputType(), fleet);
            Outcome expected = expected(call, allowed, caller, fleet);
            String what = "%s by \"%s\" in fleet %s".formatted(call.getName(), caller, fleet);
            assertThat(overGrpc(call, request, caller))
                .as("gRPC: %s", what)
                .isEqualTo(call.getName().equals("GetNode") ? Outcome.ADMITTED : expected);
            if (!call.getName().equals("StreamCalls")) {
              assertThat(overHttp(http, call, request, caller))
                  .as("HTTP: %s", what)
                  .isEqualTo(expected);
            }
            if (multiplexed.contains(path(call))) {
              stream.write(
                  StreamCallsRequest.newBuilder()
                      .setMethod(path(call))
                      .setRequest(request.toByteString())
                      .build());
              assertThat(
                      outcome(com.google.rpc.Status.parseFrom(stream.read().getStatus()).getCode()))
                  .as("multiplexed: %s", what)
                  .isEqualTo(expected);
            }
          }
        }
        stream.cancel("done", null);
      }
    }
  }

  private static boolean isKnown(String caller) {
    return !caller.equals(ANONYMOUS) && !caller.equals(UNKNOWN);
  }

  private static Outcome expected(
      Descriptors.MethodDescriptor call, String allowed, String caller, String fleet) {
    if (!isKnown(caller)) {
      return Outcome.UNAUTHENTICATED;
    }
    boolean listed = allowed.contains(caller) && (fleet.equals("own") || caller.equals("operator"));
    return (listed || allowed.contains("every identity")) && !isForbidden(call, caller, fleet)
        ? Outcome.ADMITTED
        : Outcome.DENIED;
  }

  /** What must hold even if the rule table and its documentation make the same mistake. */
  private static boolean isForbidden(
      Descriptors.MethodDescriptor call, String caller, String fleet) {
    String name = call.getName();
    if (caller.equals("operator") || name.endsWith("Session") || name.equals("StreamCalls")) {
      return false;
    }
    boolean reads =
        name.matches("(Get|List|Count|Explain|Await|Read|Load|Watch|Preview|ResolveRoute).*");
    boolean namesFleet = request(call.getInputType(), fleet).toString().contains("fleet:");
    if (!namesFleet) {
      return !name.matches("GetNode|GetStatus|GetCaller|ListIncidents");
    }
    return fleet.equals("other")
        || switch (caller) {
          case "viewer" -> !reads;
          case "approver" -> !reads && !name.equals("AnswerQuestion");
          case "admin" -> name.equals("SetQuota");
          // A worker can delete each document anyway, and ScheduleOwnersTest covers its schedules.
          case String role
              when role.equals("worker") && name.matches("PurgeDocuments|(Put|Delete)Schedule") ->
              false;
          default -> name.matches("(Answer|Purge|Delete|Settle|Fork|Put(?!Checkpoint)|Set).*");
        };
  }

  /**
   * Names the fleet, and a session that does not exist, so that an admitted write changes nothing.
   */
  private static Message request(Descriptors.Descriptor type, String fleet) {
    Message.Builder request = DynamicMessage.newBuilder(type);
    for (FieldDescriptor field : type.getFields()) {
      switch (field.getName()) {
        case "fleet" -> request.setField(field, fleet);
        case "open", "registration", "task" ->
            request.setField(field, request(field.getMessageType(), fleet));
        case "call" ->
            request.setField(
                field,
                Call.newBuilder()
                    .setSessionId(Long.MAX_VALUE)
                    .setSequence(1)
                    .setFirstOpen(1)
                    .build());
        default -> {}
      }
    }
    return request.build();
  }

  private static String path(Descriptors.MethodDescriptor call) {
    return call.getService().getFullName() + "/" + call.getName();
  }

  private static Outcome overGrpc(Descriptors.MethodDescriptor call, Message request, String caller)
      throws Exception {
    MethodDescriptor.Marshaller<Message> any = ProtoUtils.marshaller(Empty.getDefaultInstance());
    BlockingClientCall<Message, Message> stream =
        ClientCalls.blockingV2ServerStreamingCall(
            node.as(caller),
            MethodDescriptor.newBuilder(any, any)
                .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
                .setFullMethodName(path(call))
                .build(),
            CallOptions.DEFAULT,
            request);
    try {
      stream.read();
      return Outcome.ADMITTED;
    } catch (StatusException e) {
      return outcome(e.getStatus().getCode().value());
    } finally {
      stream.cancel("done", null);
    }
  }

  private static Outcome overHttp(
      HttpClient http, Descriptors.MethodDescriptor call, Message request, String caller)
      throws Exception {
    HttpRequest.Builder post =
        HttpRequest.newBuilder(
                URI.create(
                    "http://%s/v1/%s/%s"
                        .formatted(
                            node.http.node.adminAddress(),
                            call.getService().getName(),
                            call.getName())))
            .POST(HttpRequest.BodyPublishers.ofString(JsonFormat.printer().print(request)));
    if (!caller.equals(ANONYMOUS)) {
      post.header("Authorization", "Bearer " + AccessNode.secret(caller));
    }
    HttpResponse<InputStream> response =
        http.send(post.build(), HttpResponse.BodyHandlers.ofInputStream());
    try (InputStream body = response.body()) {
      if (!call.isServerStreaming()) {
        body.transferTo(OutputStream.nullOutputStream());
      }
    }
    return outcome(response.statusCode());
  }

  /** Takes a gRPC code or an HTTP status. */
  private static Outcome outcome(int code) {
    return switch (code) {
      case 7, 403 -> Outcome.DENIED;
      case 16, 401 -> Outcome.UNAUTHENTICATED;
      default -> Outcome.ADMITTED;
    };
  }
}
