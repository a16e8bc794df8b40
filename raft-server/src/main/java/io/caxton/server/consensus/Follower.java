package io.caxton.server.consensus;

/**
 * Another member as the leader sees it.
 *
 * @param matchIndex up to which entry it is known to have the log
 */
public record Follower(long silenceMillis, long matchIndex) {}
