package io.caxton.state.access;

import io.caxton.v1.Identity;
import io.caxton.v1.StoredToken;
import io.caxton.v1.Token;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collection;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The identities and tokens at one position. Immutable and safe for any thread. */
public final class AccessView {
  public static final AccessView EMPTY = new AccessView(false, Map.of(), Map.of(), Map.of());

  /** The fleet of a role that applies in every fleet. */
  public static final String ALL_FLEETS = "*";

  static final int TOKEN_ID_DIGITS = 16;

  private static final String SECRET_PREFIX = "caxton_";

  /** Clients choose secrets, and an unsalted hash protects only long ones. */
  private static final int SECRET_CHARACTERS_MIN = SECRET_PREFIX.length() + 32;

  private final boolean enabled;
  final Map<String, Identity> identities;
  final Map<String, StoredToken> tokens;
  private final Map<String, Identity> byCertificateName;

  AccessView(
      boolean enabled,
      Map<String, Identity> identities,
      Map<String, StoredToken> tokens,
      Map<String, Identity> byCertificateName) {
    this.enabled = enabled;
    this.identities = identities;
    this.tokens = tokens;
    this.byCertificateName = byCertificateName;
  }

  public boolean enabled() {
    return enabled;
  }

  /** The token with this secret, even if it has expired. */
  public Optional<Token> token(String secret) {
    if (secret.length() < SECRET_CHARACTERS_MIN || !secret.startsWith(SECRET_PREFIX)) {
      return Optional.empty();
    }
    byte[] hash = sha256(secret);
    return Optional.ofNullable(tokens.get(HexFormat.of().formatHex(hash, 0, TOKEN_ID_DIGITS / 2)))
        .filter(row -> MessageDigest.isEqual(hash, row.getSecretSha256().toByteArray()))
        .map(StoredToken::getToken);
  }

  Optional<Token> tokenById(String id) {
    return Optional.ofNullable(tokens.get(id)).map(StoredToken::getToken);
  }

  public static boolean isExpired(Token token, long wallMillis) {
    return token.getExpiresWallMillis() != 0 && token.getExpiresWallMillis() <= wallMillis;
  }

  public Optional<Identity> identity(String name) {
    return Optional.ofNullable(identities.get(name));
  }

  /** The identity of the first name that has one. */
  public Optional<Identity> identityOfCertificate(Collection<String> lowerCaseNames) {
    return lowerCaseNames.stream().map(byCertificateName::get).filter(Objects::nonNull).findFirst();
  }

  public static byte[] sha256(String secret) {
    try {
      return MessageDigest.getInstance("SHA-256").digest(secret.getBytes(StandardCharsets.UTF_8));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JVM has SHA-256", e);
    }
  }
}
