/** Stateful agents through havoc: each must have the state of the messages sent to it. */
package io.caxton.jepsen.demo.agents;
