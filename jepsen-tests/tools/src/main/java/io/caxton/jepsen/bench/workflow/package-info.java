/** Measures workflows of sequential steps on Caxton, Restate and DBOS. */
package io.caxton.jepsen.bench.workflow;
