/** Measures how the cluster comes back from a loss, and writes it into the log. */
package io.caxton.server.incident;
