/** The commands that set and show the quotas of fleets. */
package io.caxton.client.cli.quota;
