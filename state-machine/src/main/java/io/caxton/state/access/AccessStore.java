package io.caxton.state.access;

import io.caxton.state.fleet.FleetTable;
import io.caxton.state.fleet.Fleets;
import io.caxton.state.replica.Replica;
import io.caxton.state.table.Table;
import io.caxton.v1.Identity;
import io.caxton.v1.StoredToken;
import io.caxton.v1.Token;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import kotlinx.collections.immutable.ExtensionsKt;
import kotlinx.collections.immutable.PersistentMap;

/** Changes the tables of identities and tokens, and keeps an {@link AccessView} of them. */
public final class AccessStore {
  private final Replica replica;
  private final PersistentMap.Builder<String, Identity> byCertificateName =
      ExtensionsKt.<String, Identity>persistentHashMapOf().builder();
  private AccessView view = AccessView.EMPTY;

  public AccessStore(Replica replica) {
    this.replica = replica;
  }

  public AccessView view() {
    return view;
  }

  void enable(boolean enabled) {
    replica.progress().accessEnabled(enabled);
    publish();
  }

  void put(Identity identity) {
    Optional.ofNullable(identities().put(identity.getName(), identity)).ifPresent(this::unindex);
    index(identity);
    publish();
  }

  void put(StoredToken token) {
    tokens().put(token.getToken().getId(), token);
    publish();
  }

  /** Returns the number of tokens that the identity had. */
  int delete(String name) {
    unindex(identities().remove(name));
    return revokeAll(token -> token.getIdentity().equals(name));
  }

  void revoke(String tokenId) {
    tokens().remove(tokenId);
    publish();
  }

  int revokeAll(Predicate<Token> matches) {
    List<String> ids = allTokens().filter(matches).map(Token::getId).sorted().toList();
    ids.forEach(tokens()::remove);
    publish();
    return ids.size();
  }

  /**
   * Whether an operator could authenticate if identities were changed like this and only these
   * tokens were kept.
   */
  boolean hasOperator(UnaryOperator<Identity> change, Predicate<Token> kept) {
    return view.identities.values().stream()
            .map(change)
            .anyMatch(identity -> identity.getOperator() && identity.getCertificateNamesCount() > 0)
        || allTokens()
            .filter(kept.and(token -> !isExpired(token)))
            .anyMatch(
                token -> change.apply(view.identities.get(token.getIdentity())).getOperator());
  }

  boolean hasOperator() {
    return hasOperator(UnaryOperator.identity(), token -> true);
  }

  boolean isExpired(Token token) {
    return AccessView.isExpired(token, replica.progress().wallMillis());
  }

  void rebuild() {
    identities().rows().values().forEach(this::index);
    publish();
  }

  private Stream<Token> allTokens() {
    return view.tokens.values().stream().map(StoredToken::getToken);
  }

  private void index(Identity identity) {
    identity.getCertificateNamesList().forEach(name -> byCertificateName.put(name, identity));
  }

  private void unindex(Identity identity) {
    identity.getCertificateNamesList().forEach(byCertificateName::remove);
  }

  private void publish() {
    view =
        new AccessView(
            replica.progress().accessEnabled(),
            identities().freeze(),
            tokens().freeze(),
            byCertificateName.build());
  }

  private Table<String, Identity> identities() {
    return replica.fleets().add(Fleets.CLUSTER).rows(FleetTable.IDENTITIES);
  }

  private Table<String, StoredToken> tokens() {
    return replica.fleets().add(Fleets.CLUSTER).rows(FleetTable.TOKENS);
  }
}
