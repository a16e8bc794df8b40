/** Runs a program for each task of {@code caxton agent run} and supervises its processes. */
package io.caxton.client.cli.agent.program;
