/** Durable agents as typed code. Start with {@link io.caxton.client.durable.Workflow}. */
package io.caxton.client.durable;
