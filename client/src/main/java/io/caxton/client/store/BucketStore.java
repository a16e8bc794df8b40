package io.caxton.client.store;

import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * A folder in a bucket of S3, or of a store like it. Credentials are found as by AWS's own tools.
 */
final class BucketStore implements ObjectStore {
  static final String SCHEME = "s3://";

  private final String bucket;
  private final String prefix;
  private final S3Client s3;

  BucketStore(String place, Optional<URI> endpoint) throws IOException {
    String[] parts =
        (place.replaceFirst("(?<!:|:/)/+$", "") + "/").substring(SCHEME.length()).split("/", 2);
    bucket = parts[0];
    prefix = parts[1];
    // Many stores know neither trailing checksums nor chunks; each piece has its own checksum.
    S3ClientBuilder builder =
        S3Client.builder()
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .serviceConfiguration(service -> service.chunkedEncodingEnabled(false));
    endpoint.ifPresent(
        other ->
            builder
                .endpointOverride(other)
                .forcePathStyle(true)
                .region(Region.of(System.getenv().getOrDefault("AWS_REGION", "us-east-1"))));
    s3 = ask(builder::build);
  }

  @Override
  public void put(String name, byte[] content) throws IOException {
    ask(
        () ->
            s3.putObject(
                put -> put.bucket(bucket).key(prefix + name), RequestBody.fromBytes(content)));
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
    } catch (SdkException | IllegalArgumentException e) {
      String said = String.valueOf(e.getMessage());
      // The library lists every place where it looked, in some thousand characters.
      String why =
          said.startsWith("Unable to load")
              ? "no credentials or no region: set AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and"
                  + " AWS_REGION"
              : said;
      throw new IOException(SCHEME + bucket + "/" + prefix + ": " + why, e);
    }
  }

  @Override
  public void close() {
    s3.close();
  }
}
