/** What benchmarks share: the measured cluster, its costs, and the report. */
package io.caxton.jepsen.bench.run;
