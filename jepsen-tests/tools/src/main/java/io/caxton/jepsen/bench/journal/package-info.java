/** Benchmarks of agents' journals: to write them, and to recover agents from them. */
package io.caxton.jepsen.bench.journal;
