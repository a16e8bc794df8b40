/**
 * The server's command line: running a node, and the offline commands for its settings and files.
 */
package io.caxton.server.command;
