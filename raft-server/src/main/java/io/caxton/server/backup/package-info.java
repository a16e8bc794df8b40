/** A node's part in backups: sending its state, and starting from one that was restored. */
package io.caxton.server.backup;
