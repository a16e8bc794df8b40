/** Backups as they lie in a folder or a bucket. */
package io.caxton.client.cli.backup.store;
