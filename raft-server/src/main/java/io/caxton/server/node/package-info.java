/** Assembles the components of one node, starts them and shuts them down. */
package io.caxton.server.node;
