/** Brings what was done apart into the state, and decides the conflicts that come of it. */
package io.caxton.state.apart;
