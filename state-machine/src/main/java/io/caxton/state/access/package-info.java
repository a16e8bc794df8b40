/** Identities, their tokens, and the switch that turns access control on. */
package io.caxton.state.access;
