/** Consistency tests: real server processes, faults, and checks. See docs/internals/testing.md. */
package io.caxton.jepsen;
