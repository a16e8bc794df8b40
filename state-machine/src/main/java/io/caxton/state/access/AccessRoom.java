package io.caxton.state.access;

import static io.caxton.state.frame.CommandKind.finishing;
import static io.caxton.state.frame.CommandKind.internal;

import com.google.protobuf.ByteString;
import io.caxton.state.check.CommonChecks;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.Fleets;
import io.caxton.state.frame.Audit;
import io.caxton.state.frame.CommandKind;
import io.caxton.state.frame.Demand;
import io.caxton.state.frame.Footprint;
import io.caxton.state.frame.Priority;
import io.caxton.state.frame.Room;
import io.caxton.state.replica.Progress;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.v1.Command;
import io.caxton.v1.CreateTokenRequest;
import io.caxton.v1.CreateTokenResponse;
import io.caxton.v1.DeleteIdentityRequest;
import io.caxton.v1.DeleteIdentityResponse;
import io.caxton.v1.DisableAccessRequest;
import io.caxton.v1.DisableAccessResponse;
import io.caxton.v1.EnableAccessRequest;
import io.caxton.v1.EnableAccessResponse;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.Identity;
import io.caxton.v1.PutIdentityRequest;
import io.caxton.v1.PutIdentityResponse;
import io.caxton.v1.Refusal;
import io.caxton.v1.Reply;
import io.caxton.v1.RevokeTokenRequest;
import io.caxton.v1.RevokeTokenResponse;
import io.caxton.v1.RoleBinding;
import io.caxton.v1.StoredToken;
import io.caxton.v1.Token;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * The commands of access control. They have the highest priority, so that a caller that overloads
 * the cluster can be locked out.
 */
public final class AccessRoom implements Room {
  public static final List<CommandKind<AccessRoom, ?>> COMMANDS =
      List.of(
          finishing(Command::getEnableAccess, EnableAccessRequest::getCall)
              .policy(Footprint.BY_PRIORITY, Demand::exempt, Audit.alwaysOf())
              .with(
                  (checks, request) -> CommonChecks.call(checks, request.getCall()),
                  room -> request -> room.enable()),
          finishing(Command::getDisableAccess, DisableAccessRequest::getCall)
              .policy(Footprint.BY_PRIORITY, Demand::exempt, Audit.alwaysOf())
              .with(
                  (checks, request) -> CommonChecks.call(checks, request.getCall()),
                  room -> request -> room.disable()),
          finishing(Command::getPutIdentity, PutIdentityRequest::getCall)
              .policy(
                  Footprint.BY_PRIORITY,
                  Demand::exempt,
                  Audit.alwaysOf(
                      "identity.name",
                      "reply.identity.roles",
                      "identity.operator",
                      "identity.certificate_names"))
              .with(AccessChecks::check, room -> room::put),
          finishing(Command::getDeleteIdentity, DeleteIdentityRequest::getCall)
              .policy(
                  Footprint.BY_PRIORITY,
                  Demand::exempt,
                  Audit.alwaysOf("name", "reply.revoked_tokens"))
              .with(AccessChecks::check, room -> room::delete),
          finishing(Command::getCreateToken, CreateTokenRequest::getCall)
              .policy(
                  Footprint.BY_PRIORITY,
                  Demand::exempt,
                  Audit.alwaysOf("reply.token.id", "identity", "ttl_millis"))
              .with(AccessChecks::check, room -> room::create),
          finishing(Command::getRevokeToken, RevokeTokenRequest::getCall)
              .policy(
                  Footprint.BY_PRIORITY,
                  Demand::exempt,
                  Audit.alwaysOf("token_id", "reply.token.identity"))
              .with(AccessChecks::check, room -> room::revoke),
          // Its only effect is the entry that AuditLog adds after the command.
          internal(
              CommandKind.withoutCall(Priority.FINISHING, Command::getRecordAudit),
              Audit.of("target"),
              room -> entry -> Reply.newBuilder().setRecordAudit(room.replica.applied()).build()));

  static final int IDENTITIES_MAX = 10_000;
  static final int TOKENS_MAX = 10_000;

  private static final Reply LAST_OPERATOR =
      Refusals.reply(
          Refusals.of(
              ErrorReason.OPERATOR_REQUIRED,
              "this change would leave no operator with a certificate name or a valid token"));

  private final Replica replica;
  private final AccessStore store;

  public AccessRoom(Replica replica, AccessStore store) {
    this.replica = replica;
    this.store = store;
  }

  private Reply enable() {
    if (!store.hasOperator()) {
      return Refusals.reply(
          Refusals.of(
              ErrorReason.OPERATOR_REQUIRED,
              "no operator identity has a certificate name or a valid token"));
    }
    store.enable(true);
    return Reply.newBuilder()
        .setEnableAccess(EnableAccessResponse.newBuilder().setApplied(replica.applied()))
        .build();
  }

  private Reply disable() {
    store.enable(false);
    return Reply.newBuilder()
        .setDisableAccess(DisableAccessResponse.newBuilder().setApplied(replica.applied()))
        .build();
  }

  private Reply put(PutIdentityRequest request) {
    Identity identity = normalized(request.getIdentity());
    String name = identity.getName();
    long revision = store.view().identity(name).map(Identity::getRevision).orElse(0L);
    Optional<Refusal> refusal =
        Refusals.unlessRevision(
                "identity",
                name,
                revision,
                request.hasExpectedRevision() ? request.getExpectedRevision() : revision)
            .or(() -> checkCertificateNames(identity));
    if (refusal.isPresent()) {
      return Refusals.reply(refusal.get());
    }
    if (revision == 0 && store.view().identities.size() >= IDENTITIES_MAX) {
      return Refusals.reply(Refusals.limit("identities", IDENTITIES_MAX));
    }
    if (locksOut(name, old -> identity, token -> true)) {
      return LAST_OPERATOR;
    }
    store.put(identity);
    return Reply.newBuilder()
        .setPutIdentity(
            PutIdentityResponse.newBuilder().setApplied(replica.applied()).setIdentity(identity))
        .build();
  }

  private Identity normalized(Identity given) {
    return given.toBuilder()
        .setRevision(replica.progress().position())
        .clearRoles()
        .addAllRoles(
            given.getRolesList().stream()
                .map(role -> role.toBuilder().setFleet(Fleets.nameOf(role.getFleet())).build())
                .distinct()
                .sorted(
                    Comparator.comparing(RoleBinding::getFleet)
                        .thenComparingInt(RoleBinding::getRoleValue))
                .toList())
        .clearCertificateNames()
        .addAllCertificateNames(
            given.getCertificateNamesList().stream()
                .map(AccessRoom::lowerAscii)
                .distinct()
                .sorted()
                .toList())
        .build();
  }

  /**
   * The case of other letters depends on the Java version, so {@link AccessChecks} requires lower
   * case for them.
   */
  static String lowerAscii(String name) {
    StringBuilder lower = new StringBuilder();
    name.chars().forEach(c -> lower.append((char) (c < 128 ? Character.toLowerCase(c) : c)));
    return lower.toString();
  }

  private Optional<Refusal> checkCertificateNames(Identity identity) {
    for (String name : identity.getCertificateNamesList()) {
      String owner = store.view().identityOfCertificate(List.of(name)).orElse(identity).getName();
      if (!owner.equals(identity.getName())) {
        return Optional.of(
            Refusals.of(
                ErrorReason.ALREADY_EXISTS,
                "the certificate name \"" + name + "\" belongs to identity \"" + owner + '"'));
      }
    }
    return Optional.empty();
  }

  private Reply delete(DeleteIdentityRequest request) {
    String name = request.getName();
    if (store.view().identity(name).isEmpty()) {
      return notFound("identity", name);
    }
    if (locksOut(name, old -> Identity.getDefaultInstance(), token -> true)) {
      return LAST_OPERATOR;
    }
    return Reply.newBuilder()
        .setDeleteIdentity(
            DeleteIdentityResponse.newBuilder()
                .setApplied(replica.applied())
                .setRevokedTokens(store.delete(name)))
        .build();
  }

  private Reply create(CreateTokenRequest request) {
    String id = request.getSecretSha256().substring(0, AccessView.TOKEN_ID_DIGITS);
    if (store.view().identity(request.getIdentity()).isEmpty()) {
      return notFound("identity", request.getIdentity());
    }
    if (store.view().tokenById(id).isPresent()) {
      return Refusals.reply(
          Refusals.of(
              ErrorReason.ALREADY_EXISTS,
              "token " + id + " already exists; generate a new secret"));
    }
    if (store.view().tokens.size() >= TOKENS_MAX && store.revokeAll(store::isExpired) == 0) {
      return Refusals.reply(Refusals.limit("tokens", TOKENS_MAX));
    }
    Progress now = replica.progress();
    Token token =
        Token.newBuilder()
            .setId(id)
            .setIdentity(request.getIdentity())
            .setDescription(request.getDescription())
            .setCreatedWallMillis(now.wallMillis())
            .setExpiresWallMillis(
                request.getTtlMillis() == 0 ? 0 : now.wallMillisAfter(request.getTtlMillis()))
            .build();
    store.put(
        StoredToken.newBuilder()
            .setToken(token)
            .setSecretSha256(ByteString.fromHex(request.getSecretSha256()))
            .build());
    return Reply.newBuilder()
        .setCreateToken(
            CreateTokenResponse.newBuilder().setApplied(replica.applied()).setToken(token))
        .build();
  }

  private Reply revoke(RevokeTokenRequest request) {
    String id = request.getTokenId();
    Optional<Token> token = store.view().tokenById(id);
    if (token.isEmpty()) {
      return notFound("token", id);
    }
    if (locksOut(
        token.get().getIdentity(), UnaryOperator.identity(), other -> !other.getId().equals(id))) {
      return LAST_OPERATOR;
    }
    store.revoke(id);
    return Reply.newBuilder()
        .setRevokeToken(
            RevokeTokenResponse.newBuilder().setApplied(replica.applied()).setToken(token.get()))
        .build();
  }

  /** False if all operators' tokens have already expired, so that recovery is not blocked. */
  private boolean locksOut(String name, UnaryOperator<Identity> change, Predicate<Token> kept) {
    return store.view().enabled()
        && store.view().identity(name).filter(Identity::getOperator).isPresent()
        && !store.hasOperator(
            identity -> identity.getName().equals(name) ? change.apply(identity) : identity, kept)
        && store.hasOperator();
  }

  private static Reply notFound(String noun, String id) {
    return Refusals.reply(
        Refusals.of(ErrorReason.NOT_FOUND, noun + " \"" + id + "\" does not exist"));
  }

  @Override
  public void rebuild(Fleet fleet) {
    if (fleet.name().equals(Fleets.CLUSTER)) {
      store.rebuild();
    }
  }
}
