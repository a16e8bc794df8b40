/** Documents: an ordered key-value store with conditional batches and expiry. */
package io.caxton.state.document;
