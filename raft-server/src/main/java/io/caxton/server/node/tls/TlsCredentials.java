package io.caxton.server.node.tls;

import io.caxton.server.config.Config;
import io.caxton.server.config.ConfigException;
import io.caxton.server.config.Settings;
import io.caxton.server.ratis.peer.RatisTls;
import io.caxton.server.tls.Callers;
import io.caxton.server.tls.CertificateNames;
import io.caxton.tls.Credentials;
import io.caxton.tls.LiveCredentials;
import io.caxton.tls.PemFiles;
import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.ServerCredentials;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.NettySslContextServerCredentials;
import io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth;
import io.grpc.netty.shaded.io.netty.handler.ssl.DelegatingSslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.OpenSslSessionContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.OpenSslSessionTicketKey;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Mutual TLS of both ports and towards the peers, and who may do what by it.
 *
 * @param live empty without TLS
 */
public record TlsCredentials(Optional<LiveCredentials> live, Callers callers) {
  private static final Logger LOG = LoggerFactory.getLogger(TlsCredentials.class);

  public static TlsCredentials of(Config config) {
    if (!config.tls()) {
      return new TlsCredentials(Optional.empty(), Callers.ALL_ALIKE);
    }
    Callers callers =
        new Callers(config.get(Settings.TLS_NODE_NAMES), config.get(Settings.TLS_OPERATOR_NAMES));
    LiveCredentials live = read(config, callers);
    Credentials own = live.now();
    notANode(own, callers)
        .ifPresent(
            reason -> {
              throw new ConfigException(reason);
            });
    if (!callers.areToldApart()) {
      LOG.warn(
          "tls-node-names is not set, so any client with a certificate signed by tls-ca"
              + " can act as a node and as an operator. Set it to a name that is in every "
              + "node's certificate and in no client's. This node's certificate has the names"
              + " {}",
          CertificateNames.of(own.chain().getFirst()));
    }
    if (!own.believesItself()) {
      LOG.warn(
          "this node's certificate is not signed by a CA in tls-ca, or is not valid for"
              + " both server and client authentication: other nodes with the same tls-ca "
              + "will reject it");
    }
    return new TlsCredentials(Optional.of(live), callers);
  }

  private static LiveCredentials read(Config config, Callers callers) {
    PemFiles files =
        new PemFiles(
            Optional.of(Path.of(config.get(Settings.TLS_CA))),
            Optional.of(Path.of(config.get(Settings.TLS_CERTIFICATE))),
            Optional.of(Path.of(config.get(Settings.TLS_KEY))));
    try {
      return new LiveCredentials(files, (now, next) -> objection(now, next, callers));
    } catch (IOException e) {
      throw new ConfigException("the TLS files cannot be used: " + e.getMessage());
    }
  }

  /** What would cut this node off from the others at the next connection, unseen until then. */
  private static Optional<String> objection(Credentials now, Credentials next, Callers callers) {
    if (now.believesItself() && !next.believesItself()) {
      return Optional.of(
          "tls-ca would no longer trust this node's own certificate. To change the CA, "
              + "first add the new CA to tls-ca on every node, then replace the certificates,"
              + " and remove the old CA last");
    }
    return notANode(next, callers);
  }

  private static Optional<String> notANode(Credentials own, Callers callers) {
    return callers.isNode(own.chain().getFirst())
        ? Optional.empty()
        : Optional.of(
            "tls-certificate has the names "
                + CertificateNames.of(own.chain().getFirst())
                + ", and none of them is in tls-node-names, so the other nodes would reject "
                + "this node: add one of the names to tls-node-names");
  }

  /**
   * @param acceptsTokens whether a new connection may omit the client certificate
   */
  public ServerCredentials server(BooleanSupplier acceptsTokens) {
    return live.map(own -> mutual(own, acceptsTokens)).orElseGet(InsecureServerCredentials::create);
  }

  private static ServerCredentials mutual(LiveCredentials live, BooleanSupplier acceptsTokens) {
    try {
      SslContext context =
          GrpcSslContexts.configure(SslContextBuilder.forServer(live.keyManager()))
              .trustManager(live.trustManager())
              .clientAuth(ClientAuth.REQUIRE)
              .build();
      if (context.sessionContext() instanceof OpenSslSessionContext sessions) {
        sessions.setSessionCacheEnabled(false);
        live.renewAtEachRefresh(
            (name, hmac, aes) ->
                sessions.setTicketKeys(new OpenSslSessionTicketKey(name, hmac, aes)));
      }
      return NettySslContextServerCredentials.create(
          new DelegatingSslContext(context) {
            @Override
            protected void initEngine(SSLEngine engine) {
              if (acceptsTokens.getAsBoolean()) {
                engine.setWantClientAuth(true);
              }
            }
          });
    } catch (SSLException e) {
      throw new ConfigException("TLS cannot be used: " + e.getMessage());
    }
  }

  public ChannelCredentials channel() {
    return live.<ChannelCredentials>map(
            own ->
                TlsChannelCredentials.newBuilder()
                    .keyManager(own.keyManager())
                    .trustManager(own.trustManager())
                    .build())
        .orElseGet(InsecureChannelCredentials::create);
  }

  public Optional<RatisTls> raft() {
    return live.map(own -> new RatisTls(own, callers));
  }
}
