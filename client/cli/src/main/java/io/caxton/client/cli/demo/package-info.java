/** The small bookshop that works in the server of {@code caxton dev --demo}. */
package io.caxton.client.cli.demo;
