package io.caxton.server.ratis.peer;

import io.caxton.server.tls.Callers;
import io.caxton.tls.LiveCredentials;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.OpenSslSessionContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.OpenSslSessionTicketKey;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;

/**
 * Mutual TLS between the nodes.
 *
 * @param live this node's certificate, and whose certificates are heard at all
 * @param callers tells nodes, who may speak Raft, from others with such a certificate
 */
public record RatisTls(LiveCredentials live, Callers callers) {
  /** Returns after the handshake with one who has the host's name in its certificate. */
  public SSLSocket call(Socket plain, Peers.HostPort at) throws IOException {
    String host = at.host().replace("[", "").replace("]", "");
    SSLSocket socket = (SSLSocket) sockets().createSocket(plain, host, at.port(), true);
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    return shakeHands(socket, parameters);
  }

  /** Returns after the handshake with one who has a certificate. */
  public SSLSocket accept(Socket plain) throws IOException {
    SSLSocket socket = (SSLSocket) sockets().createSocket(plain, null, true);
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setNeedClientAuth(true);
    return shakeHands(socket, parameters);
  }

  private static SSLSocket shakeHands(SSLSocket socket, SSLParameters parameters)
      throws IOException {
    parameters.setProtocols(new String[] {"TLSv1.3"});
    socket.setSSLParameters(parameters);
    socket.startHandshake();
    return socket;
  }

  /** New for each connection, so that no session is resumed: each shows its certificate. */
  private SSLSocketFactory sockets() throws IOException {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(
          new KeyManager[] {live.keyManager()}, new TrustManager[] {live.trustManager()}, null);
      return context.getSocketFactory();
    } catch (GeneralSecurityException e) {
      throw new IOException(e);
    }
  }

  public SslContext grpcCaller() {
    return GrpcUtil.buildSslContextForClient(grpc());
  }

  /** Its sessions end with each refresh of the credentials. */
  public SslContext grpcPort() {
    SslContext context = GrpcUtil.buildSslContextForServer(grpc());
    if (context.sessionContext() instanceof OpenSslSessionContext sessions) {
      sessions.setSessionCacheEnabled(false);
      live.renewAtEachRefresh(
          (name, hmac, aes) ->
              sessions.setTicketKeys(new OpenSslSessionTicketKey(name, hmac, aes)));
    }
    return context;
  }

  private GrpcTlsConfig grpc() {
    return new GrpcTlsConfig(live.keyManager(), live.trustManager(), true);
  }
}
