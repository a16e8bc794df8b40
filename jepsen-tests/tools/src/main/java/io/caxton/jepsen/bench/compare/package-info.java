/** Caxton beside RabbitMQ and etcd, on one machine in one run. */
package io.caxton.jepsen.bench.compare;
