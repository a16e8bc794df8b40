/** How commands read and print names, bytes and tables. */
package io.caxton.client.cli.text;
