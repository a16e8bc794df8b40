package io.caxton.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The text of one PEM file; {@code file} is only named in what is wrong with it. */
record Pem(Path file, String text) {
  private static final Pattern BEGIN = Pattern.compile("-----BEGIN ");
  private static final Pattern BLOCK =
      Pattern.compile("-----BEGIN ([^-]++)-----([^-]++)-----END \\1-----");
  private static final List<String> KEY_ALGORITHMS = List.of("RSA", "EC", "EdDSA", "RSASSA-PSS");

  private record Block(String label, String base64) {}

  List<X509Certificate> certificates() throws IOException {
    List<X509Certificate> certificates = new ArrayList<>();
    for (Block block : blocks()) {
      if (block.label().endsWith("CERTIFICATE")) {
        certificates.add(certificate(block));
      }
    }
    if (certificates.isEmpty()) {
      throw new IOException(file + " contains no certificate in PEM format");
    }
    return certificates;
  }

  private X509Certificate certificate(Block block) throws IOException {
    try {
      return (X509Certificate)
          CertificateFactory.getInstance("X.509")
              .generateCertificate(new ByteArrayInputStream(bytes(block)));
    } catch (GeneralSecurityException e) {
      throw new IOException(file + " contains a corrupt certificate: " + e.getMessage(), e);
    }
  }

  PrivateKey privateKey() throws IOException {
    for (Block block : blocks()) {
      if (block.label().equals("PRIVATE KEY")) {
        return privateKey(bytes(block));
      }
      if (block.label().endsWith("PRIVATE KEY")) {
        throw new IOException(
            file
                + " contains an \""
                + block.label()
                + "\", but the key must be PKCS#8 without a password: convert it with 'openssl"
                + " pkcs8 -topk8 -nocrypt'");
      }
    }
    throw new IOException(file + " contains no private key in PEM format");
  }

  private PrivateKey privateKey(byte[] encoded) throws IOException {
    for (String algorithm : KEY_ALGORITHMS) {
      try {
        return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(encoded));
      } catch (GeneralSecurityException notOfThisKind) {
        // The next one.
      }
    }
    throw new IOException(
        file
            + " contains a private key that is corrupt or whose algorithm is not one of "
            + KEY_ALGORITHMS);
  }

  private List<Block> blocks() throws IOException {
    List<Block> blocks = new ArrayList<>();
    Matcher block = BLOCK.matcher(text);
    while (block.find()) {
      blocks.add(new Block(block.group(1), block.group(2)));
    }
    if (blocks.size() != BEGIN.matcher(text).results().count()) {
      throw new IOException(file + " is incomplete: a BEGIN line has no matching END line");
    }
    return blocks;
  }

  private byte[] bytes(Block block) throws IOException {
    try {
      return Base64.getMimeDecoder().decode(block.base64());
    } catch (IllegalArgumentException e) {
      throw new IOException(file + " is corrupt: " + e.getMessage(), e);
    }
  }
}
