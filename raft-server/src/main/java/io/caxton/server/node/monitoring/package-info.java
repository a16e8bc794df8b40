/** What a node reports about itself, and the HTTP port that serves it. */
package io.caxton.server.node.monitoring;
