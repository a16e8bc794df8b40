package io.caxton.server.http;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** A node in this process with access control on, and one identity per role in fleet "own". */
final class AccessNode implements AutoCloseable {
  static final List<String> ROLES = List.of("viewer", "submitter", "worker", "approver", "admin");

  final HttpNode http;
  final ManagedChannel channel;

  AccessNode(Path directory) throws IOException {
    http = new HttpNode(directory);
    channel =
        Grpc.newChannelBuilder(http.node.address(), InsecureChannelCredentials.create())
            .directExecutor()
            .build();
    post("operator", "access/put-identity", "{'identity': {'name': 'operator', 'operator': true}}")
        .expect(200);
    createToken("operator", 0);
    post("operator", "access/enable-access", "{}").expect(200);
    for (String role : ROLES) {
      setRole(role, role);
      createToken(role, 0);
    }
  }

  void setRole(String name, String role) throws IOException {
    post(
            "operator",
            "access/put-identity",
            "{'identity': {'name': '%s', 'roles': [{'fleet': 'own', 'role': '%s'}]}}"
                .formatted(name, role.toUpperCase(Locale.ROOT)))
        .expect(200);
  }

  /** Returns the token's id. */
  String createToken(String name, long ttlMillis) throws IOException {
    return post(
            "operator",
            "access/create-token",
            "{'identity': '%s', 'secret_sha256': '%s', 'ttl_millis': %d}"
                .formatted(name, sha256(secret(name)), ttlMillis))
        .expect(200)
        .at("token.id");
  }

  private static String sha256(String text) {
    try {
      return HexFormat.of()
          .formatHex(
              MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError(e);
    }
  }

  static String secret(String name) {
    return "caxton_" + "x".repeat(32) + name;
  }

  HttpNode.Response post(String name, String call, String json, String... headers)
      throws IOException {
    return http.post(
        call,
        json,
        Stream.concat(Stream.of("Authorization: Bearer " + secret(name)), Stream.of(headers))
            .toArray(String[]::new));
  }

  /** An empty name sends no credentials. */
  Channel as(String name) {
    Metadata headers = new Metadata();
    if (!name.isEmpty()) {
      headers.put(
          Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER),
          "Bearer " + secret(name));
    }
    return ClientInterceptors.intercept(
        channel, MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  @Override
  public void close() {
    channel.shutdownNow();
    http.close();
  }
}
