/** Limits on what tasks and effects may use. */
package io.caxton.state.budget;
