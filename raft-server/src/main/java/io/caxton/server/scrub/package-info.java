/** Forces deleted data out of every node's files. The scrub for corruption is in {@code verify}. */
package io.caxton.server.scrub;
