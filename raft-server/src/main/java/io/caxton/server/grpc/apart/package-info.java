/** The services of what may be done apart: shared values, late steps, and their conflicts. */
package io.caxton.server.grpc.apart;
