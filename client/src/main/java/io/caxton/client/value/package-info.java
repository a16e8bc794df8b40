/** Shared values and their conflicts: what may be changed on both sides of a split. */
package io.caxton.client.value;
