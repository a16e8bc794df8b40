/** The commands cluster and dev: servers on this machine, and the members of a cluster. */
package io.caxton.client.cli.cluster;
