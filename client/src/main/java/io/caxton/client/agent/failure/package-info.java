/**
 * What an exception says about an external call, and how it is stored in a run's history. Internal.
 */
package io.caxton.client.agent.failure;
