/** Generates and reports load from callers that make one call at a time. */
package io.caxton.jepsen.bench.sequential;
