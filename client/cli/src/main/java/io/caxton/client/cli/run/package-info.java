/** Commands for effects, questions, budgets and the store of large things. */
package io.caxton.client.cli.run;
