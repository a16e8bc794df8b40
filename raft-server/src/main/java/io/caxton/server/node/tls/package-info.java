/** Loads a node's TLS credentials and reloads them when they change. */
package io.caxton.server.node.tls;
