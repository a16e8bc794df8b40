/** Benchmarks of a cluster that lost its leader or all of its servers. */
package io.caxton.jepsen.bench.outage;
