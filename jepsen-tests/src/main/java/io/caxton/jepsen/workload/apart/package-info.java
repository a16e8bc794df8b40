/**
 * Updates of one shared value in both parts of a split. Each adds one to a counter, appends its id
 * to a list, inserts its id into a set, and removes that of its worker's update before.
 *
 * <p>Its history:
 *
 * <pre>{@code
 * update {id, last} -> {nodes, saw_last}    nodes: that keep it apart, 0 if the majority took it
 * read -> {count, list, set}
 * }</pre>
 */
package io.caxton.jepsen.workload.apart;
