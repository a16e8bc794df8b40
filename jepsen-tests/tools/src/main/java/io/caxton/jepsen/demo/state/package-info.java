/** Agent states in which a lost, doubled or misplaced message shows. */
package io.caxton.jepsen.demo.state;
