package io.caxton.client.codec;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.HashFunction;
import com.google.common.hash.Hashing;
import com.google.common.primitives.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/** AES-256-GCM with key ids, in the format that the Python and TypeScript SDKs also use. */
public final class AesGcmCodec implements PayloadCodec {
  private static final String ID = "[A-Za-z0-9._-]{1,32}";
  private static final Pattern LINE = Pattern.compile("(" + ID + ") *= *([A-Za-z0-9+/]{43}=)");
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BYTES = 16;
  private static final int FINGERPRINT_BYTES = 16;

  private final SecureRandom random = new SecureRandom();
  private final Map<String, List<byte[]>> keys = new LinkedHashMap<>();
  private final HashFunction hmac;
  private final String current;

  /**
   * Takes the text of a key file: lines of ID=BASE64. One id is "fingerprint", and the first of the
   * other keys encrypts. Keys that share an id are tried in turn.
   */
  public AesGcmCodec(String keyFileText) {
    int number = 0;
    for (String line : keyFileText.replace("\ufeff", "").lines().map(String::strip).toList()) {
      number++;
      if (line.isEmpty() || line.startsWith("#")) {
        continue;
      }
      Matcher key = LINE.matcher(line);
      if (!key.matches()) {
        throw new IllegalArgumentException(
            "line "
                + number
                + " of the keys must be ID=KEY, with an id of 1 to 32 characters of [A-Za-z0-9._-]"
                + " and a key of 32 bytes in Base64");
      }
      keys.computeIfAbsent(key.group(1), id -> new ArrayList<>())
          .add(Base64.getDecoder().decode(key.group(2)));
    }
    List<byte[]> fingerprintKeys = keys.remove("fingerprint");
    if (fingerprintKeys == null || keys.isEmpty()) {
      throw new IllegalArgumentException(
          "the keys need a line fingerprint=KEY and at least one other key");
    }
    hmac = Hashing.hmacSha256(fingerprintKeys.getFirst());
    current = keys.keySet().iterator().next();
  }

  public static AesGcmCodec fromFile(Path file) {
    try {
      return new AesGcmCodec(new String(Files.readAllBytes(file), UTF_8));
    } catch (IOException unreadable) {
      // The cause is omitted because the path may be the keys themselves.
      throw new IllegalArgumentException(
          file.toString().contains("=")
              ? "it must be the path of a readable file, not the keys"
              : "cannot read " + file);
    }
  }

  @Override
  public byte[] encode(byte[] data, Optional<String> context) {
    byte[] nonce = new byte[NONCE_BYTES];
    context.ifPresentOrElse(
        id -> System.arraycopy(mac(data, id), FINGERPRINT_BYTES, nonce, 0, NONCE_BYTES),
        () -> random.nextBytes(nonce));
    try {
      return Bytes.concat(
          (current + ":").getBytes(UTF_8),
          nonce,
          cipher(Cipher.ENCRYPT_MODE, current, keys.get(current).getFirst(), nonce).doFinal(data));
    } catch (GeneralSecurityException unavailable) {
      throw new IllegalStateException(unavailable);
    }
  }

  @Override
  public byte[] decode(byte[] data) {
    int colon = Bytes.indexOf(data, (byte) ':');
    int start = colon + 1 + NONCE_BYTES;
    String id = new String(data, 0, Math.max(0, colon), UTF_8);
    if (!id.matches(ID) || data.length < start + TAG_BYTES) {
      throw new IllegalArgumentException("it was written by another codec");
    }
    if (!keys.containsKey(id)) {
      throw new IllegalArgumentException("this client has no key '" + id + "'");
    }
    for (byte[] key : keys.get(id)) {
      try {
        return cipher(Cipher.DECRYPT_MODE, id, key, Arrays.copyOfRange(data, colon + 1, start))
            .doFinal(data, start, data.length - start);
      } catch (GeneralSecurityException mismatch) {
        // Another key with this id may match.
      }
    }
    throw new IllegalArgumentException("the key '" + id + "' is wrong, or the value was altered");
  }

  @Override
  public Optional<byte[]> fingerprint(byte[] data, String context) {
    return Optional.of(Arrays.copyOf(mac(data, context), FINGERPRINT_BYTES));
  }

  private byte[] mac(byte[] data, String context) {
    byte[] id = context.getBytes(UTF_8);
    return hmac.newHasher()
        .putString(id.length + ":", UTF_8)
        .putBytes(id)
        .putBytes(data)
        .hash()
        .asBytes();
  }

  private static Cipher cipher(int mode, String id, byte[] key, byte[] nonce)
      throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(mode, new SecretKeySpec(key, "AES"), new GCMParameterSpec(8 * TAG_BYTES, nonce));
    cipher.updateAAD(id.getBytes(UTF_8));
    return cipher;
  }
}
