/** Connects the transport with runs that wait for a quota. Internal. */
package io.caxton.client.quota;
