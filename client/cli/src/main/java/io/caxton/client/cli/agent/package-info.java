/** The command agent: runs programs as agents, and shows and steers the registered ones. */
package io.caxton.client.cli.agent;
