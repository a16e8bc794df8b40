/** The periodic work of a node: timers, sweeps and watchdogs. */
package io.caxton.server.node.background;
