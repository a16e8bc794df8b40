/** The command schedule. */
package io.caxton.client.cli.schedule;
