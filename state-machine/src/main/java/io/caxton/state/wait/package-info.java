/** Tasks and messages that no agent is given until something has happened. */
package io.caxton.state.wait;
