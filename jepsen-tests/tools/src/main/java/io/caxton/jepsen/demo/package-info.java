/** The demos: real work through crashes of agents and leaders, compared with what must come out. */
package io.caxton.jepsen.demo;
