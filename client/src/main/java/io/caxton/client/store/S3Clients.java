package io.caxton.client.store;

import java.net.URI;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.WebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.InstanceProfileRegionProvider;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/** Builds S3 clients from the standard AWS variables and profiles. */
final class S3Clients {
  private S3Clients() {}

  /**
   * @param endpoint overrides the endpoint in the AWS settings
   * @param addressing overrides the profile's {@code addressing_style}
   */
  static S3Client create(Optional<URI> endpoint, Optional<String> addressing) {
    Map<String, String> profile =
        ProfileFile.defaultProfileFile()
            .profile(ProfileFileSystemSetting.AWS_PROFILE.getStringValueOrThrow())
            .map(Profile::properties)
            .orElse(Map.of());
    boolean custom = endpoint.isPresent() || hasConfiguredEndpoint();
    String style = addressing.orElse(profile.getOrDefault("s3.addressing_style", "auto"));
    // Many stores support neither trailing checksums nor chunks. Uploads carry Content-MD5 instead.
    S3ClientBuilder builder =
        S3Client.builder()
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .serviceConfiguration(service -> service.chunkedEncodingEnabled(false))
            .forcePathStyle(usesPath(style, custom))
            .region(region(profile, custom));
    endpoint.ifPresent(builder::endpointOverride);
    configuredIdentity(profile).ifPresent(builder::credentialsProvider);
    return builder.build();
  }

  /** The SDK reveals the endpoint that it resolved only on a finished client. */
  private static boolean hasConfiguredEndpoint() {
    try (S3Client probe = S3Client.builder().region(Region.US_EAST_1).build()) {
      return probe.serviceClientConfiguration().endpointOverride().isPresent();
    }
  }

  private static boolean usesPath(String style, boolean customEndpoint) {
    return switch (style) {
      case "path" -> true;
      case "virtual" -> false;
      case "auto" -> customEndpoint;
      default ->
          throw new IllegalArgumentException(
              "the addressing style is '" + style + "'; use path, virtual or auto");
    };
  }

  private static Region region(Map<String, String> profile, boolean customEndpoint) {
    return Stream.of(
            SdkSystemSetting.AWS_REGION.getStringValue().orElse(""),
            System.getenv().getOrDefault("AWS_DEFAULT_REGION", ""),
            profile.getOrDefault("region", ""))
        .filter(name -> !name.isBlank())
        .findFirst()
        .map(Region::of)
        .orElseGet(() -> customEndpoint ? Region.US_EAST_1 : instanceRegion());
  }

  private static Region instanceRegion() {
    try {
      return new InstanceProfileRegionProvider().getRegion();
    } catch (SdkClientException notOnEc2) {
      return Region.US_EAST_1;
    }
  }

  /**
   * The provider of a configured role or session. If that provider fails, the SDK's default chain
   * would hide the reason and continue as another identity, such as the machine's role.
   */
  private static Optional<AwsCredentialsProvider> configuredIdentity(Map<String, String> profile) {
    if (isSet(SdkSystemSetting.AWS_ACCESS_KEY_ID)) {
      return Optional.empty();
    }
    if (isSet(SdkSystemSetting.AWS_WEB_IDENTITY_TOKEN_FILE)) {
      return Optional.of(WebIdentityTokenFileCredentialsProvider.create());
    }
    String name = ProfileFileSystemSetting.AWS_PROFILE.getStringValueOrThrow();
    if (profile.isEmpty() && !name.isBlank() && !name.equals("default")) {
      throw new IllegalArgumentException(
          "AWS_PROFILE is '" + name + "', but the AWS configuration has no such profile");
    }
    return Stream.of("role_arn", "sso_account_id", "credential_process")
            .anyMatch(profile::containsKey)
        ? Optional.of(ProfileCredentialsProvider.create())
        : Optional.empty();
  }

  private static boolean isSet(SdkSystemSetting setting) {
    return !setting.getStringValue().orElse("").isBlank();
  }
}
