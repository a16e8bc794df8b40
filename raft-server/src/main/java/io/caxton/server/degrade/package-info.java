/** Under overload or with little disk, what is of low criticality waits first. */
package io.caxton.server.degrade;
