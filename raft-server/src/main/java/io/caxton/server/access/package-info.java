/** Decides who a caller is and which calls it may make. */
package io.caxton.server.access;
