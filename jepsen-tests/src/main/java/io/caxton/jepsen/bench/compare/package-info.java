/** Caxton beside RabbitMQ, on one machine in one run. */
package io.caxton.jepsen.bench.compare;
