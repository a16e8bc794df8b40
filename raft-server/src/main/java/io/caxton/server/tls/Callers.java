package io.caxton.server.tls;

import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/** Tells nodes, operators and clients apart by the names in their certificates. Immutable. */
public final class Callers {
  /** Without names, or without TLS, there is nothing to tell by: all may do all. */
  public static final Callers ALL_ALIKE = new Callers(List.of(), List.of());

  private static final int SHOWN_MAX = 300;

  private final Set<String> nodes;
  private final Set<String> operators;

  /**
   * @param nodes names that only nodes' certificates bear; empty: {@link #ALL_ALIKE}
   * @param operators names that only operators' certificates bear
   */
  public Callers(Collection<String> nodes, Collection<String> operators) {
    this.nodes = lower(nodes);
    this.operators = lower(operators);
  }

  private static Set<String> lower(Collection<String> names) {
    Set<String> lower = new HashSet<>();
    names.forEach(name -> lower.add(name.toLowerCase(Locale.ROOT)));
    return Set.copyOf(lower);
  }

  public boolean areToldApart() {
    return !nodes.isEmpty();
  }

  /**
   * @param session null if the caller came without TLS
   */
  public boolean isNode(SSLSession session) {
    return !areToldApart() || bearsOne(nodes, session);
  }

  public boolean isNode(X509Certificate certificate) {
    return !areToldApart() || !Collections.disjoint(nodes, CertificateNames.of(certificate));
  }

  /** Nodes may do what operators may: whoever holds a node's key can do everything anyway. */
  public boolean isOperator(SSLSession session) {
    return isNode(session) || bearsOne(operators, session);
  }

  private static boolean bearsOne(Set<String> names, SSLSession session) {
    return !Collections.disjoint(names, namesOf(session));
  }

  /** For a message, which must not grow with what a caller wrote into its certificate. */
  public static String shownNames(SSLSession session) {
    String names = namesOf(session).toString();
    return names.length() <= SHOWN_MAX ? names : names.substring(0, SHOWN_MAX) + "…";
  }

  /** Unlike {@link #isOperator}, this is false if no names are configured. */
  public Optional<String> operatorName(Collection<String> names) {
    return names.stream()
        .filter(name -> operators.contains(name) || nodes.contains(name))
        .findFirst();
  }

  /** Empty without a client certificate. The certificate is parsed once per TLS session. */
  public static Optional<Set<String>> certificateNames(SSLSession session) {
    if (session == null) {
      return Optional.empty();
    }
    if (session.getValue(Parsed.class.getName()) instanceof Parsed known) {
      return known.names();
    }
    Optional<Set<String>> names = parse(session);
    session.putValue(Parsed.class.getName(), new Parsed(names));
    return names;
  }

  private record Parsed(Optional<Set<String>> names) {}

  private static Set<String> namesOf(SSLSession session) {
    return certificateNames(session).orElse(Set.of());
  }

  private static Optional<Set<String>> parse(SSLSession session) {
    try {
      return session.getPeerCertificates()[0] instanceof X509Certificate caller
          ? Optional.of(CertificateNames.of(caller))
          : Optional.empty();
    } catch (SSLPeerUnverifiedException none) {
      return Optional.empty();
    }
  }
}
