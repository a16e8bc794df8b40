/** The files and thread pools that a node's components share. */
package io.caxton.server.node.resource;
