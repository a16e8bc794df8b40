package io.caxton.client.store;

import com.google.common.collect.MapMaker;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.caxton.client.codec.PayloadCodec;
import io.caxton.client.envelope.Envelopes;
import io.caxton.text.Envelope;
import io.caxton.text.ReferenceText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * Puts large bytes into a store, and a reference in their place: a short text with their SHA-256,
 * size and type. A user's own text of that form goes into the store as well, so that it comes back
 * as it was. Calls wait for the store, and throw {@link UncheckedIOException}. Thread-safe.
 */
public final class References {
  /** Of a client without a store. */
  public static final References NONE =
      new References(Optional.empty(), Integer.MAX_VALUE, Optional.empty());

  /** What nobody refers to lies under this ending for a while, and can still be read. */
  static final String SET_ASIDE = ".unused";

  private static final int ABOVE_BYTES_MIN = 256;

  /** Visiting the fields of a larger message is faster than searching its bytes. */
  private static final int SEARCHED_BYTES_MAX = 4096;

  private static final Set<String> CONTENTS = Set.of("payload", "result", "body", "value");

  /** What {@link #save} gave, by identity: equal bytes from elsewhere are a user's text. */
  private static final Set<ByteString> MADE =
      Collections.newSetFromMap(new MapMaker().weakKeys().makeMap());

  /** The cause of a failure where the store has other bytes than it was given. */
  public static final class Altered extends IOException {
    private static final long serialVersionUID = 1;

    private Altered() {
      super("its object in the store was altered");
    }
  }

  private final Optional<ObjectStore> store;
  private final int aboveBytes;
  private final Envelopes envelopes;

  private References(Optional<ObjectStore> store, int aboveBytes, Optional<PayloadCodec> codec) {
    envelopes = new Envelopes(codec);
    this.store = store;
    this.aboveBytes = aboveBytes;
  }

  /**
   * @param aboveBytes 256 to 65 536, which is what a result may have in the cluster
   */
  public static References in(ObjectStore store, int aboveBytes) {
    if (aboveBytes < ABOVE_BYTES_MIN || aboveBytes > 1 << 16) {
      throw new IllegalArgumentException(
          "aboveBytes is " + aboveBytes + ", but must be from 256 to 65536");
    }
    return new References(Optional.of(store), aboveBytes, Optional.empty());
  }

  /** The same store, with objects encrypted by this codec. */
  public References withCodec(Optional<PayloadCodec> codec) {
    return new References(store, aboveBytes, codec);
  }

  public Optional<PayloadCodec> codec() {
    return envelopes.codec();
  }

  /** What is larger goes by reference; empty without a store. */
  public OptionalInt aboveBytes() {
    return store.isPresent() ? OptionalInt.of(aboveBytes) : OptionalInt.empty();
  }

  /**
   * Stores them whatever their size; gives the reference. That very object, as a payload, result or
   * body, reaches handlers as these bytes; a copy of it reaches them as its text.
   */
  public ByteString save(ByteString bytes, String mediaType) {
    // With a context, a replay stores the same object again instead of another one.
    ByteString sealed = envelopes.seal(bytes, Optional.of(""));
    return put(
        sealed,
        codec().isEmpty()
            ? mediaType
            : sealed.substring(0, Envelope.headerBytes(sealed)).toStringUtf8());
  }

  private ByteString put(ByteString bytes, String mediaType) {
    ReferenceText reference = new ReferenceText(sha256(bytes), bytes.size(), mediaType);
    ByteString text = ByteString.copyFromUtf8(reference.toString());
    if (ReferenceText.in(text).isEmpty()) {
      throw new IllegalArgumentException(
          "mediaType is '" + mediaType + "', but must have at most 128 ASCII characters");
    }
    // An interrupt is kept for later: this may be the result of a handler that was told to stop.
    boolean interrupted = Thread.interrupted();
    try {
      store().put(reference.sha256(), bytes.toByteArray());
    } catch (IOException e) {
      throw new UncheckedIOException(reference + " was not stored: " + e.getMessage(), e);
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
    MADE.add(text);
    return text;
  }

  /** The bytes themselves, or a reference if they are above the bound or would be taken for one. */
  public ByteString slim(ByteString bytes) {
    Envelopes.checkPlain(bytes, "a payload, result, body or document");
    return bytes.size() <= aboveBytes && !isLookAlike(bytes)
        ? bytes
        : save(bytes, bytes.isValidUtf8() ? "text/plain" : "application/octet-stream");
  }

  /** The same for every payload, result, body and document value in a request. */
  @SuppressWarnings("unchecked") // A builder builds its own type.
  public <M extends Message> M slim(M message) {
    if (message.getSerializedSize() <= Math.min(aboveBytes, SEARCHED_BYTES_MAX)
        && !hasPrefix(message)) {
      return message;
    }
    Message.Builder slim = message.toBuilder();
    message
        .getAllFields()
        .forEach((field, value) -> slim.setField(field, slimValue(field.getName(), value)));
    return (M) slim.build();
  }

  /** The same for each of them. */
  public <M extends Message> List<M> slimAll(List<M> messages) {
    return messages.stream().map(one -> slim(one)).toList();
  }

  /** Whether these are a user's bytes that only have the form of a reference. */
  public boolean isLookAlike(ByteString bytes) {
    return store.isPresent() && ReferenceText.in(bytes).isPresent() && !MADE.contains(bytes);
  }

  private static boolean hasPrefix(Message message) {
    String text = message.toByteString().toString(StandardCharsets.ISO_8859_1);
    return text.contains(ReferenceText.PREFIX) || text.contains(Envelope.STEM);
  }

  /** What readers are given for bytes that are handed to {@link #slim}. */
  public ByteString asRead(ByteString bytes) {
    return isLookAlike(bytes) ? bytes : load(bytes);
  }

  private Object slimValue(String field, Object value) {
    return switch (value) {
      case ByteString bytes when CONTENTS.contains(field) -> slim(bytes);
      case Message inner -> slim(inner);
      case List<?> all -> all.stream().map(one -> slimValue(field, one)).toList();
      default -> value;
    };
  }

  /**
   * What a reference stands for; other bytes as they are. The error names a missing or altered
   * object, or says that there is no store: work must not go on with a reference for its content.
   */
  public ByteString load(ByteString bytes) {
    return envelopes.open(loadEncrypted(bytes));
  }

  /** Like {@link #load}, but does not apply the payload codec. */
  public ByteString loadEncrypted(ByteString bytes) {
    Optional<ReferenceText> reference = ReferenceText.in(bytes);
    try {
      return reference.isEmpty() ? bytes : fetch(store(), reference.get().sha256());
    } catch (IOException e) {
      throw new UncheckedIOException(reference.get() + " cannot be read: " + e.getMessage(), e);
    }
  }

  /**
   * Reads the object with this SHA-256, also if pruning has set it aside.
   *
   * @throws IOException if the store has no readable, intact copy
   */
  public static ByteString fetch(ObjectStore store, String sha256) throws IOException {
    boolean altered = false;
    AccessDenied denied = null;
    // A prune may move it either way meanwhile.
    for (String ending : List.of("", SET_ASIDE, "")) {
      try {
        Optional<ByteString> found =
            store.get(sha256 + ending).map(UnsafeByteOperations::unsafeWrap);
        if (found.isPresent() && sha256(found.get()).equals(sha256)) {
          return found.get();
        }
        altered |= found.isPresent();
      } catch (AccessDenied e) {
        denied = e;
      }
    }
    if (altered) {
      throw new Altered();
    }
    if (denied != null) {
      throw new IOException(
          "its object is missing or access is denied; check s3:GetObject and s3:ListBucket. "
              + denied.getMessage(),
          denied);
    }
    throw new IOException("its object is missing in the store");
  }

  private ObjectStore store() throws IOException {
    return store.orElseThrow(
        () -> new IOException("this client has no store: see ClientBuilder.store, or --store"));
  }

  private static String sha256(ByteString bytes) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      bytes.asReadOnlyByteBufferList().forEach(digest::update);
      return HexFormat.of().formatHex(digest.digest());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }
}
