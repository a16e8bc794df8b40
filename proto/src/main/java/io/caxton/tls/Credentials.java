package io.caxton.tls;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/** What the files said at one moment, with a key that fits its certificate. Immutable. */
public final class Credentials {
  private final List<String> texts;
  private final List<X509Certificate> authorities;
  private final X509ExtendedTrustManager trust;
  private final List<X509Certificate> chain;
  private final Optional<PrivateKey> key;

  /**
   * @param texts of these files
   */
  Credentials(PemFiles files, List<String> texts) throws IOException {
    this.texts = texts;
    authorities =
        files.authorities().isPresent()
            ? new Pem(files.authorities().get(), texts.get(0)).certificates()
            : List.of();
    trust = trust(authorities);
    if (files.certificate().isPresent()) {
      Path keyFile = files.key().orElseThrow();
      chain = new Pem(files.certificate().get(), texts.get(1)).certificates();
      key = Optional.of(new Pem(keyFile, texts.get(2)).privateKey());
      if (!fit(chain.getFirst().getPublicKey(), key.get())) {
        throw new IOException(
            "the key in "
                + keyFile
                + " does not match the certificate in "
                + files.certificate().get());
      }
    } else {
      chain = List.of();
      key = Optional.empty();
    }
  }

  private static X509ExtendedTrustManager trust(List<X509Certificate> authorities)
      throws IOException {
    try {
      KeyStore store = null;
      if (!authorities.isEmpty()) {
        store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        for (int i = 0; i < authorities.size(); i++) {
          store.setCertificateEntry("authority-" + i, authorities.get(i));
        }
      }
      TrustManagerFactory factory =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      // Without a store it takes the JVM's own authorities.
      factory.init(store);
      for (TrustManager manager : factory.getTrustManagers()) {
        if (manager instanceof X509ExtendedTrustManager extended) {
          return extended;
        }
      }
      throw new IOException("this JVM has no X.509 trust manager");
    } catch (GeneralSecurityException e) {
      throw new IOException("the CA certificates cannot be used: " + e.getMessage(), e);
    }
  }

  private static boolean fit(PublicKey ofCertificate, PrivateKey key) throws IOException {
    String algorithm =
        switch (key.getAlgorithm()) {
          case "RSA" -> "SHA256withRSA";
          case "EC" -> "SHA256withECDSA";
          case "EdDSA" -> "EdDSA";
          default -> "";
        };
    if (algorithm.isEmpty()) {
      return ofCertificate.getAlgorithm().equals(key.getAlgorithm());
    }
    try {
      byte[] sample = algorithm.getBytes(StandardCharsets.UTF_8);
      Signature signature = Signature.getInstance(algorithm);
      signature.initSign(key);
      signature.update(sample);
      byte[] signed = signature.sign();
      signature.initVerify(ofCertificate);
      signature.update(sample);
      return signature.verify(signed);
    } catch (GeneralSecurityException ofAnotherKind) {
      return false;
    }
  }

  boolean isOf(List<String> others) {
    return texts.equals(others);
  }

  X509ExtendedTrustManager trust() {
    return trust;
  }

  Optional<PrivateKey> key() {
    return key;
  }

  /** The own certificate first, then whoever signed the one before; empty if there is none. */
  public List<X509Certificate> chain() {
    return chain;
  }

  /**
   * When the first certificate of the own chain ends, or the authority that signed its last one.
   * Empty without an own certificate.
   */
  public Optional<Instant> end() {
    return Stream.concat(chain.stream(), signer().stream())
        .map(certificate -> certificate.getNotAfter().toInstant())
        .min(Comparator.naturalOrder());
  }

  /** Of several with the same key, the one that lasts longest. */
  private Optional<X509Certificate> signer() {
    return authorities.stream()
        .filter(authority -> !chain.isEmpty() && signed(authority, chain.getLast()))
        .max(Comparator.comparing(X509Certificate::getNotAfter));
  }

  private static boolean signed(X509Certificate authority, X509Certificate certificate) {
    try {
      certificate.verify(authority.getPublicKey());
      return true;
    } catch (GeneralSecurityException no) {
      return false;
    }
  }

  /** Whether another program with the same authorities would take this one's certificate. */
  public boolean believesItself() {
    X509Certificate[] shown = chain.toArray(X509Certificate[]::new);
    try {
      trust.checkClientTrusted(shown, "UNKNOWN");
      trust.checkServerTrusted(shown, "UNKNOWN");
      return true;
    } catch (GeneralSecurityException | IllegalArgumentException no) {
      return false;
    }
  }
}
