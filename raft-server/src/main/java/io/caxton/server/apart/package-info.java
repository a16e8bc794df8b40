/** What a node does while it reaches no majority, and how that is merged when it does again. */
package io.caxton.server.apart;
