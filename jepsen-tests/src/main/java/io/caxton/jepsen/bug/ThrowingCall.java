package io.caxton.jepsen.bug;

import java.util.List;
import net.bytebuddy.asm.Advice;

/** A bug that loses nothing, so no workload finds it: it is for the alarm on faults of a server. */
final class ThrowingCall {
  static final Catalogue.Entry ENTRY =
      new Catalogue.Entry(
          new SeededBug("call-throws", "listing references throws", 15, "", List.of(), 0),
          List.of(new Patch("io.caxton.server.read.ReferenceScan", "of", 1, Throw.class)));

  private ThrowingCall() {}

  static final class Throw {
    @Advice.OnMethodEnter
    static void enter() {
      throw new IllegalStateException("a seeded bug");
    }
  }
}
