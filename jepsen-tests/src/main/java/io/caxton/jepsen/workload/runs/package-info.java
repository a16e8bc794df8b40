/**
 * Handlers with effects, a question, a group, a budget and parts, in agents that die. Under a
 * task's id the history has {@code submit}; {@code call} and {@code recorded} of each effect;
 * {@code answer} and {@code heard}; how many of the group are {@code left}; and at the {@code end}
 * what the cluster holds. Each {@code call} under the key "budget" was paid from it. Each task also
 * makes one payment in a nested effect that times out: {@code pay} has the idempotency key of each
 * request that the bank saw, and {@code caught} each exception that the handler swallowed.
 */
package io.caxton.jepsen.workload.runs;
