package io.caxton.client.agent.failure;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.google.gson.annotations.SerializedName;
import com.google.protobuf.Empty;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCalls;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Locale;

/** A row of failure-cases.json, which all SDKs share, and a server that fails in that way. */
record FailureCase(
    String protocol,
    String description,
    String action,
    String reply,
    String needs,
    Kind kind,
    @SerializedName("transient") boolean isTransient,
    Integer status,
    @SerializedName("retry_after_millis") Long retryAfterMillis) {
  static final MethodDescriptor<Empty, Empty> METHOD =
      MethodDescriptor.newBuilder(
              ProtoUtils.marshaller(Empty.getDefaultInstance()),
              ProtoUtils.marshaller(Empty.getDefaultInstance()))
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName("test/Call")
          .build();

  record Server(int port, Closeable stop) implements Closeable {
    @Override
    public void close() throws IOException {
      stop.close();
    }
  }

  static List<FailureCase> all() throws IOException {
    try (var in = FailureCase.class.getResourceAsStream("/failure-cases.json")) {
      return List.of(
          new Gson().fromJson(new String(in.readAllBytes(), UTF_8), FailureCase[].class));
    }
  }

  Server serve() throws IOException {
    if (protocol.equals("gRPC") && !"refuse".equals(action)) {
      return serveGrpc();
    }
    var listener = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
    if ("refuse".equals(action)) {
      listener.close();
    } else if (!"hang".equals(action)) {
      Thread.startVirtualThread(() -> respond(listener));
    }
    return new Server(listener.getLocalPort(), listener);
  }

  private void respond(ServerSocket listener) {
    while (!listener.isClosed()) {
      try (var peer = listener.accept()) {
        var request = new BufferedReader(new InputStreamReader(peer.getInputStream(), UTF_8));
        long length = 0;
        for (String line : request.lines().takeWhile(each -> !each.isEmpty()).toList()) {
          if (line.toLowerCase(Locale.ROOT).startsWith("content-length:")) {
            length = Long.parseLong(line.replaceAll("\\D", ""));
          }
        }
        if (request.skip(length) == length && reply != null) {
          peer.getOutputStream().write(reply.getBytes(UTF_8));
        }
        peer.setSoLinger("reset".equals(action), 0);
      } catch (IOException closed) {
        return;
      }
    }
  }

  private Server serveGrpc() throws IOException {
    var trailers = new Metadata();
    if (retryAfterMillis != null) {
      trailers.put(
          Metadata.Key.of("grpc-retry-pushback-ms", Metadata.ASCII_STRING_MARSHALLER),
          retryAfterMillis.toString());
    }
    ServerCalls.UnaryMethod<Empty, Empty> respond =
        (request, response) -> {
          if (!"hang".equals(action)) {
            response.onError(Status.fromCodeValue(status).asException(trailers));
          }
        };
    var server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(
                ServerServiceDefinition.builder("test")
                    .addMethod(METHOD, ServerCalls.asyncUnaryCall(respond))
                    .build())
            .build()
            .start();
    return new Server(server.getPort(), server::shutdownNow);
  }
}
