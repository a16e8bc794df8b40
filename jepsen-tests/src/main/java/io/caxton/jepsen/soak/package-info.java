/** The soak test: a long, paced load on three nodes with a small heap. */
package io.caxton.jepsen.soak;
