/** What the handling of one task or message has done so far, through all its attempts. */
package io.caxton.state.run;
