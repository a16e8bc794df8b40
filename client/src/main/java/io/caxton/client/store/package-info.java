/** Folders and buckets, and references to what is too large for the cluster. */
package io.caxton.client.store;
