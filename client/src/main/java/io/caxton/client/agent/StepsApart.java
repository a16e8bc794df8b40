package io.caxton.client.agent;

import java.time.Instant;

/**
 * What an agent has done since it lost the majority.
 *
 * @param steps that its local journal has
 * @param stepsAtNodes of these, how many nodes that are apart keep too
 * @param nodes that have the last of those
 */
public record StepsApart(Instant since, long steps, long stepsAtNodes, int nodes) {}
