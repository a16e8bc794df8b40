package io.caxton.jepsen.demo.process;

import java.io.IOException;

/** Ends an agent process when its standard input ends: with the process that started it. */
public final class ParentWatch {
  private ParentWatch() {}

  public static void start() {
    Thread.ofPlatform().daemon().name("parent-watch").start(ParentWatch::endWithParent);
  }

  private static void endWithParent() {
    try {
      while (System.in.read() >= 0) {}
    } catch (IOException gone) {
      // The same as its end.
    }
    Runtime.getRuntime().halt(0);
  }
}
