/** A handler's run: its effects, questions, sub-tasks and parts. */
package io.caxton.client.agent.effect;
