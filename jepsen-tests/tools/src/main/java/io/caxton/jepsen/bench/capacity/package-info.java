/** Fills a cluster beyond its heap, kills it, and verifies every item after the restart. */
package io.caxton.jepsen.bench.capacity;
