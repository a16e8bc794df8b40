/** How a leader brings its log to one follower. */
package io.caxton.server.ratis.append;
