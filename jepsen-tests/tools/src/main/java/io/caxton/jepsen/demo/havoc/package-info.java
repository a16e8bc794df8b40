/** Kills and stops processes with agents, and kills leaders, while a load is sent. */
package io.caxton.jepsen.demo.havoc;
