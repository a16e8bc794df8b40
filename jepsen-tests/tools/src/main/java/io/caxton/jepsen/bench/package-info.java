/** Benchmarks of a cluster, through the public client library, and of the state machine alone. */
package io.caxton.jepsen.bench;
