/**
 * Handlers with effects, a question, a group, a budget and parts, in agents that die. Under a
 * task's id the history has {@code submit}; {@code call} and {@code recorded} of each effect;
 * {@code answer} and {@code heard}; how many of the group are {@code left}; and at the {@code end}
 * what the cluster holds. Each {@code call} under the key "budget" was paid from it.
 */
package io.caxton.jepsen.workload.runs;
