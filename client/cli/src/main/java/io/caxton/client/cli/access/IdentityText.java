package io.caxton.client.cli.access;

import io.caxton.client.AccessControl;
import io.caxton.client.cli.text.Names;
import io.caxton.client.cli.text.Sheet;
import io.caxton.v1.Identity;
import io.caxton.v1.RoleBinding;
import io.caxton.v1.Token;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Formats identities and tokens for people. */
final class IdentityText {
  private IdentityText() {}

  static Sheet sheet(Identity identity) {
    return new Sheet()
        .line("identity", identity.getName())
        .line("roles", roles(identity))
        .line("certificate names", String.join(", ", identity.getCertificateNamesList()))
        .line("description", identity.getDescription());
  }

  static String roles(Identity identity) {
    List<String> roles = new ArrayList<>();
    if (identity.getOperator()) {
      roles.add("cluster operator");
    }
    identity.getRolesList().forEach(binding -> roles.add(role(binding)));
    return roles.isEmpty() ? "none" : String.join(", ", roles);
  }

  static String role(RoleBinding binding) {
    return binding.getRole().name().replace("FLEET_ROLE_", "").toLowerCase(Locale.ROOT)
        + " in "
        + (binding.getFleet().equals(AccessControl.ALL_FLEETS) ? "all fleets" : binding.getFleet());
  }

  static String expiry(Token token) {
    long millis = token.getExpiresWallMillis();
    return millis == 0
        ? "never"
        : Names.wall(millis) + (millis <= System.currentTimeMillis() ? " (expired)" : "");
  }
}
