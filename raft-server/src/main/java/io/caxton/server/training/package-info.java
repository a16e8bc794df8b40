/** The training run that produces the JVM's ahead-of-time cache for servers. */
package io.caxton.server.training;
