package io.caxton.client.store;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.SortedMap;

/** Named bytes in a folder or a bucket. What is put is there whole and durable, or not at all. */
public interface ObjectStore extends AutoCloseable {
  /**
   * A folder, or {@code s3://BUCKET/FOLDER}; a bucket needs the AWS SDK's {@code s3} module, with
   * {@code sts} for roles and {@code sso} and {@code ssooidc} for single sign-on. Append {@code
   * ?addressing=path} or {@code ?addressing=virtual} to choose the addressing style.
   *
   * @param endpoint overrides the endpoint in the standard AWS settings
   */
  static ObjectStore at(String place, Optional<URI> endpoint) throws IOException {
    if (place.contains("://") && !place.startsWith(BucketStore.SCHEME)) {
      throw new IllegalArgumentException(
          "'" + place + "' is neither a folder nor s3://BUCKET/FOLDER");
    }
    return place.startsWith(BucketStore.SCHEME)
        ? new BucketStore(place, endpoint)
        : folder(Path.of(place));
  }

  /** It is made with the first object. */
  static ObjectStore folder(Path folder) {
    return new FolderStore(folder);
  }

  /** What a store has under one name. */
  record Entry(long lengthBytes, Instant written) {}

  void put(String name, byte[] content) throws IOException;

  /** Empty if it is not there. */
  Optional<byte[]> get(String name) throws IOException;

  /** All that it has, by name. */
  SortedMap<String, Entry> list() throws IOException;

  /** No error if it is not there. */
  void delete(String name) throws IOException;

  @Override
  default void close() {}
}
