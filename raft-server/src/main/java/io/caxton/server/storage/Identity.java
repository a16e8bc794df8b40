package io.caxton.server.storage;

import io.caxton.state.limit.FeatureLevel;
import java.security.SecureRandom;
import java.util.HexFormat;

/**
 * Whose data a directory holds.
 *
 * @param founder true if the node is one of those the cluster was bootstrapped with; false if it
 *     was added later
 * @param featureLevel a build must know it to open the directory: what the cluster was founded for,
 *     or has reached since
 * @param mark tells the cluster from all others of its name; while the node is only prepared, what
 *     it proposes for one. Empty for clusters of older builds
 */
public record Identity(
    String clusterId, String nodeId, boolean founder, Phase phase, int featureLevel, String mark) {

  /** How far the node's first start has come; only ever rises. */
  public enum Phase {
    /** The node will take part in the cluster's bootstrap as soon as all its peers will. */
    PREPARED,
    /** The cluster exists. The node has not voted or acknowledged anything yet. */
    FORMED,
    /** The node may have voted and acknowledged: from now on a missing log is a lost disk. */
    STARTED
  }

  /** Of a directory that every build can open. */
  Identity(String clusterId, String nodeId, boolean founder, Phase phase) {
    this(clusterId, nodeId, founder, phase, FeatureLevel.FIRST, "");
  }

  Identity at(Phase next) {
    return new Identity(clusterId, nodeId, founder, next, featureLevel, mark);
  }

  Identity atLevel(int reached) {
    return new Identity(clusterId, nodeId, founder, phase, reached, mark);
  }

  Identity marked(String clusterMark) {
    return new Identity(clusterId, nodeId, founder, phase, featureLevel, clusterMark);
  }

  /**
   * The same node as the founder of another cluster.
   *
   * @param replacing whether the new mark extends the old one, which tells clients to follow it
   */
  Identity founding(boolean replacing) {
    // Without a mark, the old key could belong to any cluster of that name.
    String prefix = (replacing && !mark.isEmpty()) ? mark + '+' : "";
    return new Identity(clusterId, nodeId, true, phase, featureLevel, prefix + newMark());
  }

  /** Of no other cluster, whatever it is called. */
  static String newMark() {
    return HexFormat.of().toHexDigits(new SecureRandom().nextLong());
  }

  /** Names the cluster among all: the nodes of two never take each other for their own. */
  public String clusterKey() {
    return key(clusterId, mark);
  }

  public static String key(String clusterId, String mark) {
    return mark.isEmpty() ? clusterId : clusterId + "/" + mark;
  }

  /** Does its cluster exist? Told to others that want to bootstrap. */
  public boolean bootstrapped() {
    return phase != Phase.PREPARED;
  }
}
