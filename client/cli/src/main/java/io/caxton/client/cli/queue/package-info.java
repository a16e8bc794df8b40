/** The command queue. */
package io.caxton.client.cli.queue;
