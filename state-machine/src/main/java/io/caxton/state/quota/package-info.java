/** Limits on the stored bytes and waiting tasks of a fleet. */
package io.caxton.state.quota;
