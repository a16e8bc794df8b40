/** The command saga. */
package io.caxton.client.cli.saga;
