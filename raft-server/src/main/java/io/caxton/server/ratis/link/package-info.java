/** The connections between the nodes, on which Ratis speaks Raft. */
package io.caxton.server.ratis.link;
