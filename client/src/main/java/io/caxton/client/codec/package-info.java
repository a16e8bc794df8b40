/** Converts typed values to and from the bytes that Caxton stores. JSON is the default. */
package io.caxton.client.codec;
