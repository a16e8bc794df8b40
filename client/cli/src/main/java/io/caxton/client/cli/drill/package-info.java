/** {@code caxton drill}: losses that are caused on purpose, and undone. */
package io.caxton.client.cli.drill;
