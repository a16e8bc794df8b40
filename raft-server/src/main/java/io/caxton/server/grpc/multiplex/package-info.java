/** Serves many unary calls on one gRPC stream. */
package io.caxton.server.grpc.multiplex;
