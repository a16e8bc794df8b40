/** The commands for shared values and their conflicts. */
package io.caxton.client.cli.value;
