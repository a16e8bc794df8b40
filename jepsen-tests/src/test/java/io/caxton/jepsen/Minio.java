package io.caxton.jepsen;

import io.caxton.jepsen.node.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import org.awaitility.Awaitility;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ObjectLockEnabled;
import software.amazon.awssdk.services.s3.model.ObjectLockRetentionMode;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.model.Credentials;

/** A MinIO server on loopback with the buckets "plain" and "locked". It enforces its region. */
final class Minio implements AutoCloseable {
  static final String KEY = "tester";
  static final String SECRET = "test-secret";
  static final String REGION = "eu-central-1";
  static final String ROLE = "arn:aws:iam::123456789012:role/backup";
  private static final StaticCredentialsProvider ROOT =
      StaticCredentialsProvider.create(AwsBasicCredentials.create(KEY, SECRET));

  final URI endpoint = URI.create("http://127.0.0.1:" + FreePorts.next());
  private final Process process;

  Minio(Path folder) throws IOException {
    String program = System.getenv("MINIO");
    if (program == null) {
      Needs.skip("$MINIO does not name a MinIO server");
    }
    ProcessBuilder builder =
        new ProcessBuilder(
                program,
                "server",
                folder.resolve("data").toString(),
                "--address",
                endpoint.getAuthority())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("minio.log").toFile());
    builder.environment().clear();
    builder
        .environment()
        .putAll(
            Map.of(
                "HOME",
                folder.toString(),
                "MINIO_ROOT_USER",
                KEY,
                "MINIO_ROOT_PASSWORD",
                SECRET,
                "MINIO_SITE_REGION",
                REGION,
                "MINIO_UPDATE",
                "off",
                "MINIO_CALLHOME_ENABLE",
                "off",
                "MINIO_BROWSER",
                "off"));
    process = builder.start();
  }

  /** Waits for the server to start. */
  void createBuckets() {
    try (S3Client s3 =
        S3Client.builder()
            .endpointOverride(endpoint)
            .forcePathStyle(true)
            .region(Region.of(REGION))
            .credentialsProvider(ROOT)
            .build()) {
      Awaitility.await()
          .atMost(Clusters.PATIENCE)
          .ignoreExceptions()
          .untilAsserted(s3::listBuckets);
      s3.createBucket(bucket -> bucket.bucket("plain"));
      s3.createBucket(bucket -> bucket.bucket("locked").objectLockEnabledForBucket(true));
      s3.putObjectLockConfiguration(
          put ->
              put.bucket("locked")
                  .objectLockConfiguration(
                      lock ->
                          lock.objectLockEnabled(ObjectLockEnabled.ENABLED)
                              .rule(
                                  rule ->
                                      rule.defaultRetention(
                                          keep ->
                                              keep.mode(ObjectLockRetentionMode.COMPLIANCE)
                                                  .days(1)))));
    }
  }

  /** Temporary credentials that are limited to this policy. */
  Credentials session(String policy) {
    try (StsClient sts =
        StsClient.builder()
            .endpointOverride(endpoint)
            .region(Region.of(REGION))
            .credentialsProvider(ROOT)
            .build()) {
      return sts.assumeRole(role -> role.roleArn(ROLE).roleSessionName("test").policy(policy))
          .credentials();
    }
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
