package io.caxton.state.access;

import io.caxton.state.check.Checks;
import io.caxton.state.check.CommonChecks;
import io.caxton.state.check.PageChecks;
import io.caxton.state.check.Path;
import io.caxton.v1.CreateTokenRequest;
import io.caxton.v1.DeleteIdentityRequest;
import io.caxton.v1.FleetRole;
import io.caxton.v1.Identity;
import io.caxton.v1.Page;
import io.caxton.v1.PutIdentityRequest;
import io.caxton.v1.ReadOptions;
import io.caxton.v1.RevokeTokenRequest;
import io.caxton.v1.RoleBinding;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Validates requests for identities and tokens. No message repeats a value that may be a secret.
 */
public final class AccessChecks {
  private static final int ROLES_MAX = 256;
  private static final int CERTIFICATE_NAMES_MAX = 16;
  private static final int TEXT_BYTES_MAX = 256;
  private static final long TTL_MILLIS_MAX = 3_653 * 86_400_000L;
  private static final Pattern SECRET = Pattern.compile("caxton_[A-Za-z0-9_-]{32}");

  private AccessChecks() {}

  static void check(Checks checks, PutIdentityRequest request) {
    CommonChecks.call(checks, request.getCall());
    Path path = Path.ROOT.in("identity");
    Identity identity = request.getIdentity();
    name(checks, path, "name", identity.getName());
    text(checks, path, "description", identity.getDescription());
    checks.countMax(path, "roles", identity.getRolesCount(), ROLES_MAX);
    for (int i = 0; i < identity.getRolesCount() && !checks.failed(); i++) {
      RoleBinding role = identity.getRoles(i);
      if (!role.getFleet().equals(AccessView.ALL_FLEETS)) {
        CommonChecks.fleet(checks, path.in("roles", i), role.getFleet());
      }
      checks.range(
          path.in("roles", i), "role", role.getRoleValue(), 1, FleetRole.FLEET_ROLE_ADMIN_VALUE);
    }
    checks.countMax(
        path, "certificate_names", identity.getCertificateNamesCount(), CERTIFICATE_NAMES_MAX);
    for (String name : identity.getCertificateNamesList()) {
      text(checks, path, "certificate_names", name);
      if (name.isBlank() || !AccessRoom.lowerAscii(name).equals(name.toLowerCase(Locale.ROOT))) {
        checks.fail(
            path,
            "certificate_names",
            Checks.shown(name),
            "a name must not be blank, and letters outside ASCII must be in lower case");
      }
    }
    PageChecks.position(checks, Path.ROOT, "expected_revision", request.getExpectedRevision());
  }

  static void check(Checks checks, DeleteIdentityRequest request) {
    CommonChecks.call(checks, request.getCall());
    name(checks, Path.ROOT, "name", request.getName());
  }

  static void check(Checks checks, CreateTokenRequest request) {
    CommonChecks.call(checks, request.getCall());
    name(checks, Path.ROOT, "identity", request.getIdentity());
    hex(checks, "secret_sha256", request.getSecretSha256(), 64);
    if (request.getTtlMillis() != 0) {
      checks.range(Path.ROOT, "ttl_millis", request.getTtlMillis(), 1_000, TTL_MILLIS_MAX);
    }
    text(checks, Path.ROOT, "description", request.getDescription());
  }

  static void check(Checks checks, RevokeTokenRequest request) {
    CommonChecks.call(checks, request.getCall());
    hex(checks, "token_id", request.getTokenId(), AccessView.TOKEN_ID_DIGITS);
  }

  /** For a list whose {@code field} may name one identity. */
  public static void checkList(
      Checks checks, String field, String identity, Page page, ReadOptions read) {
    if (!identity.isEmpty()) {
      name(checks, Path.ROOT, field, identity);
    }
    PageChecks.page(checks, page);
    PageChecks.options(checks, read);
  }

  private static void name(Checks checks, Path path, String field, String name) {
    text(checks, path, field, name);
    CommonChecks.identity(checks, path, field, name);
  }

  /** Keeps a secret that was pasted into the wrong field out of the Raft log and the audit log. */
  private static void text(Checks checks, Path path, String field, String text) {
    checks.textMax(path, field, text, TEXT_BYTES_MAX);
    if (SECRET.matcher(text).find()) {
      checks.fail(path, field, "formed like a token's secret", "secrets must not be stored");
    }
  }

  private static void hex(Checks checks, String field, String value, int digits) {
    if (value.length() != digits || !value.matches("[0-9a-f]*")) {
      checks.fail(
          Path.ROOT,
          field,
          "malformed",
          "it must be " + digits + " lower-case hex digits, and not the token's secret");
    }
  }
}
