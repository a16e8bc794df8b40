package io.caxton.tls;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Credentials that follow their files: {@link #refresh} takes what changed, all files together or
 * none. Handshakes from then on use it, and connections that stand are not touched. Thread-safe.
 */
public final class LiveCredentials {
  private static final Logger LOG = System.getLogger(LiveCredentials.class.getName());

  /** Looks at changed credentials before they count. */
  @FunctionalInterface
  public interface Check {
    /** What speaks against putting {@code next} in the place of {@code now}. */
    Optional<String> objection(Credentials now, Credentials next);
  }

  /** How a server's TLS takes the key by which it knows its sessions. */
  @FunctionalInterface
  public interface TicketKey {
    /** Sixteen bytes each. */
    void set(byte[] name, byte[] hmac, byte[] aes);
  }

  /** The number is the alias by which a handshake asks first for the chain, then for its key. */
  private record Version(int number, Credentials credentials, Optional<Credentials> before) {}

  private final PemFiles files;
  private final Check check;
  private volatile Version version;
  private final List<TicketKey> ticketKeys = new CopyOnWriteArrayList<>();
  private final SecureRandom random = new SecureRandom();
  private String complaint = "";

  /**
   * @throws IOException saying which file is of no use, and why
   */
  public LiveCredentials(PemFiles files, Check check) throws IOException {
    this.files = files;
    this.check = check;
    version = new Version(1, new Credentials(files, files.texts()), Optional.empty());
  }

  public Credentials now() {
    return version.credentials();
  }

  /**
   * A caller that comes again by its session of before shows no certificate, so nobody sees that
   * its authority is gone or its time over. With a new key at each refresh that works only in
   * between.
   */
  public void renewAtEachRefresh(TicketKey key) {
    ticketKeys.add(key);
  }

  /** Reads the files again. What cannot be used is logged once, and the old ones stay. */
  public synchronized void refresh() {
    takeChanges();
    ticketKeys.forEach(key -> key.set(randomBytes(), randomBytes(), randomBytes()));
  }

  private byte[] randomBytes() {
    byte[] bytes = new byte[16];
    random.nextBytes(bytes);
    return bytes;
  }

  private void takeChanges() {
    try {
      List<String> texts = files.texts();
      if (!now().isOf(texts)) {
        replace(new Credentials(files, texts));
      }
      complaint = "";
    } catch (IOException e) {
      if (!complaint.equals(e.getMessage())) {
        complaint = e.getMessage();
        LOG.log(
            Level.WARNING,
            "cannot reload the changed TLS files, so the previous certificates stay in use: "
                + complaint);
      }
    }
  }

  private void replace(Credentials next) throws IOException {
    requireValidNow(next);
    Optional<String> objection = check.objection(now(), next);
    if (objection.isPresent()) {
      throw new IOException(objection.get());
    }
    version = new Version(version.number() + 1, next, Optional.of(now()));
    LOG.log(
        Level.INFO,
        "reloaded the changed TLS files"
            + next.end().map(end -> "; the certificate expires at " + end).orElse(""));
  }

  private static void requireValidNow(Credentials next) throws IOException {
    for (X509Certificate own : next.chain()) {
      try {
        own.checkValidity();
      } catch (CertificateException e) {
        throw new IOException(
            "the certificate is valid from %s to %s, which does not include the current time"
                .formatted(own.getNotBefore().toInstant(), own.getNotAfter().toInstant()),
            e);
      }
    }
  }

  /** Shows the one certificate there is to whoever asks for one. */
  public X509ExtendedKeyManager keyManager() {
    return new Own();
  }

  /** Believes whom the authorities of now have signed. */
  public X509ExtendedTrustManager trustManager() {
    return new Others();
  }

  private final class Own extends X509ExtendedKeyManager {
    private String alias() {
      return Integer.toString(version.number());
    }

    /** A change between the two questions of a handshake must not mix old and new. */
    private Credentials of(String alias) {
      Version now = version;
      return now.number() == Integer.parseInt(alias)
          ? now.credentials()
          : now.before().orElseThrow();
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
      return of(alias).chain().toArray(X509Certificate[]::new);
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
      return of(alias).key().orElseThrow();
    }

    @Override
    public String chooseEngineClientAlias(String[] types, Principal[] issuers, SSLEngine engine) {
      return alias();
    }

    @Override
    public String chooseEngineServerAlias(String type, Principal[] issuers, SSLEngine engine) {
      return alias();
    }

    @Override
    public String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
      return alias();
    }

    @Override
    public String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
      return alias();
    }

    @Override
    public String[] getClientAliases(String type, Principal[] issuers) {
      return new String[] {alias()};
    }

    @Override
    public String[] getServerAliases(String type, Principal[] issuers) {
      return new String[] {alias()};
    }
  }

  private final class Others extends X509ExtendedTrustManager {
    private X509ExtendedTrustManager now() {
      return LiveCredentials.this.now().trust();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
        throws CertificateException {
      now().checkClientTrusted(chain, type, engine);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
        throws CertificateException {
      now().checkServerTrusted(chain, type, engine);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
        throws CertificateException {
      now().checkClientTrusted(chain, type, socket);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
        throws CertificateException {
      now().checkServerTrusted(chain, type, socket);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      now().checkClientTrusted(chain, type);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      now().checkServerTrusted(chain, type);
    }

    /**
     * None: a server asks for these names once and for all when it starts, and a client whose
     * authority came later would then show nothing.
     */
    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}
