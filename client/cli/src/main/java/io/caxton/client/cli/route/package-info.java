/** The command route. */
package io.caxton.client.cli.route;
