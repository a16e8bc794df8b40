/** Internal: how calls without a session are named, by the client and by agents alike. */
package io.caxton.client.writer;
