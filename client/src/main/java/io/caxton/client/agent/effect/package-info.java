/**
 * Runs handlers so that every pass observes the same outcomes; see docs/internals/runs.md. One
 * monitor per invocation guards the state, and no thread blocks or runs user code while holding it.
 */
package io.caxton.client.agent.effect;
