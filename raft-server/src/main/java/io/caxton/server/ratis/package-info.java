/**
 * Runs Ratis, which only this package and those in it know. What Ratis does, and what we do about
 * it: docs/internals/ratis.md.
 */
package io.caxton.server.ratis;
