/** Advances the time of an embedded node for tests. */
package io.caxton.server.node.time;
