/** The calls for effects, questions, groups and budgets; a {@code Fleet} hands them out. */
package io.caxton.client.run;
