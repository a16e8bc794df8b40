/** Applies a payload codec to requests and responses. */
package io.caxton.client.envelope;
