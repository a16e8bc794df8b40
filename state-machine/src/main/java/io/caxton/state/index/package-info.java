/** The secondary index keys of the on-disk tables, as functions of their rows. */
package io.caxton.state.index;
