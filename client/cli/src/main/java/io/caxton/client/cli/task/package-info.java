/** The command task. */
package io.caxton.client.cli.task;
