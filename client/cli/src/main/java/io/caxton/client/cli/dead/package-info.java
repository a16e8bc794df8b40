/** The command dead: dead tasks, and results that came too late. */
package io.caxton.client.cli.dead;
