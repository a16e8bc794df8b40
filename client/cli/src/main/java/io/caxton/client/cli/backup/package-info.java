/** The commands of {@code caxton backup}. */
package io.caxton.client.cli.backup;
