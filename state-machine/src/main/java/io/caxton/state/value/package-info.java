/** Shared values: fields that say how what was written on two sides of a split becomes one. */
package io.caxton.state.value;
