/** An agent that counts a hundred messages is killed at a chosen step of its loop. */
package io.caxton.jepsen.demo.hundred;
