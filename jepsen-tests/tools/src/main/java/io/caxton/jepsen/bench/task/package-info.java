/** Benchmarks of tasks: submits, claims, whole cycles and reads. */
package io.caxton.jepsen.bench.task;
