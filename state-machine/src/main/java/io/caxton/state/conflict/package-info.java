/** What no rule could merge, until somebody has decided it and a week longer. */
package io.caxton.state.conflict;
