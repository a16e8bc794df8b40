/** The command conversation. */
package io.caxton.client.cli.conversation;
