/** {@code caxton demo apart}: work on both sides of a split, and its healing. */
package io.caxton.jepsen.demo.apart;
