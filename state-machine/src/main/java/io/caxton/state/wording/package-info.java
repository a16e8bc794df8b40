/** Translates stored text into the text that users read. Never used while applying a command. */
package io.caxton.state.wording;
