/** Commands for access control, identities, tokens and the audit log. */
package io.caxton.client.cli.access;
