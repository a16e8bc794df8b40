/** Commands that call a cluster: the connection, the pages of a list, and what deletes many. */
package io.caxton.client.cli.call;
