/** Internal: an agent that goes on without the majority, and how its steps get to the cluster. */
package io.caxton.client.agent.apart;
