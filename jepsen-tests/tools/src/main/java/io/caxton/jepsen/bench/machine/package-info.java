/** Benchmarks without a cluster: the machine alone, and the state machine alone. */
package io.caxton.jepsen.bench.machine;
