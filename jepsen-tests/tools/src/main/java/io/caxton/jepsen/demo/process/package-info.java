/** Processes with many agents, and how they are supervised, stopped and replaced. */
package io.caxton.jepsen.demo.process;
