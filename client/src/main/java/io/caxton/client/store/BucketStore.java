package io.caxton.client.store;

import com.google.common.base.Throwables;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.utils.Md5Utils;

/**
 * A folder in a bucket of S3, or of a store like it. Credentials are found as by AWS's own tools.
 */
final class BucketStore implements ObjectStore {
  static final String SCHEME = "s3://";

  private static final String ADDRESSING = "addressing=";

  private final String bucket;
  private final String prefix;
  private final S3Client s3;

  BucketStore(String place, Optional<URI> endpoint) throws IOException {
    String[] query = place.split("\\?", 2);
    if (query.length == 2 && !query[1].startsWith(ADDRESSING)) {
      throw new IllegalArgumentException(
          "'" + place + "' has an unknown option; use ?addressing=path or ?addressing=virtual");
    }
    Optional<String> addressing =
        query.length == 2 ? Optional.of(query[1].substring(ADDRESSING.length())) : Optional.empty();
    String[] parts =
        (query[0].replaceFirst("(?<!:|:/)/+$", "") + "/").substring(SCHEME.length()).split("/", 2);
    bucket = parts[0];
    prefix = parts[1];
    s3 = ask(() -> S3Clients.create(endpoint, addressing));
  }

  @Override
  public void put(String name, byte[] content) throws IOException {
    // Buckets with Object Lock reject uploads without a checksum.
    String md5 = Md5Utils.md5AsBase64(content);
    ask(
        () ->
            s3.putObject(
                put -> put.bucket(bucket).key(prefix + name).contentMD5(md5),
                RequestBody.fromBytes(content)));
  }

  @Override
  public Optional<byte[]> get(String name) throws IOException {
    return ask(
        () -> {
          try {
            return Optional.of(
                s3.getObjectAsBytes(get -> get.bucket(bucket).key(prefix + name))
                    .asByteArrayUnsafe());
          } catch (NoSuchKeyException missing) {
            return Optional.empty();
          }
        });
  }

  @Override
  public SortedMap<String, ObjectStore.Entry> list() throws IOException {
    List<S3Object> objects =
        ask(
            () ->
                s3
                    .listObjectsV2Paginator(
                        list -> list.bucket(bucket).prefix(prefix).delimiter("/"))
                    .contents()
                    .stream()
                    .toList());
    SortedMap<String, ObjectStore.Entry> all = new TreeMap<>();
    objects.forEach(
        one ->
            all.put(
                one.key().substring(prefix.length()),
                new ObjectStore.Entry(one.size(), one.lastModified())));
    return all;
  }

  @Override
  public void delete(String name) throws IOException {
    ask(() -> s3.deleteObject(delete -> delete.bucket(bucket).key(prefix + name)));
  }

  private <T> T ask(Supplier<T> call) throws IOException {
    try {
      return call.get();
    } catch (RuntimeException e) {
      // Credential providers also throw exceptions that are not the SDK's own.
      String message = SCHEME + bucket + "/" + prefix + ": " + reason(e);
      throw e instanceof S3Exception rejected && rejected.statusCode() == 403
          ? new AccessDenied(message, e)
          : new IOException(message, e);
    }
  }

  private static String reason(RuntimeException failure) {
    String message = String.valueOf(failure.getMessage());
    if (!message.startsWith("Unable to load credentials from any")) {
      Throwable root = Throwables.getRootCause(failure);
      return message.contains(String.valueOf(root.getMessage()))
          ? message
          : message + " (" + root + ")";
    }
    // The SDK lists every provider. Only the last two can be in use without the user's settings.
    int machine = message.lastIndexOf("ContainerCredentialsProvider(");
    return "no credentials were found. Set AWS_PROFILE, or AWS_ACCESS_KEY_ID and"
        + " AWS_SECRET_ACCESS_KEY, or give this machine a role. ["
        + message.substring(Math.max(0, machine));
  }

  @Override
  public void close() {
    s3.close();
  }
}
