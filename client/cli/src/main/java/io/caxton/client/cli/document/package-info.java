/** The commands for documents. */
package io.caxton.client.cli.document;
