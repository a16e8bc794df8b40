/** Answers that people and outside systems owe. */
package io.caxton.state.question;
