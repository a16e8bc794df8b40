/** Accepts HTTP connections and runs blocking handlers for their requests. */
package io.caxton.server.http.transport;
