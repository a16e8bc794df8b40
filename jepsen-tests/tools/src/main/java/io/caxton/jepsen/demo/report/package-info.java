/** How a demo ends: what it has shown, for people or for scripts. */
package io.caxton.jepsen.demo.report;
