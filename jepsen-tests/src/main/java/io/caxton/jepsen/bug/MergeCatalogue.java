package io.caxton.jepsen.bug;

import java.util.List;
import net.bytebuddy.asm.Advice;

/** Seeded bugs of the merge of what was kept apart. */
// What is assigned to a parameter here, the altered method returns.
@SuppressWarnings("UnusedVariable")
final class MergeCatalogue {
  static final List<Catalogue.Entry> ENTRIES =
      List.of(
          bug(
              "merge-lost",
              "a merge after a network partition omits the last request of a batch",
              "unmerged",
              1,
              WithoutLast.class),
          bug(
              "merge-doubled",
              "a merge after a network partition applies a retried request twice",
              "isFirstTry",
              3,
              RunCatalogue.Always.class),
          bug(
              "merge-reordered",
              "a merge after a network partition applies a batch in reverse order",
              "unmerged",
              1,
              Reversed.class));

  private MergeCatalogue() {}

  private static Catalogue.Entry bug(
      String name, String description, String method, int arguments, Class<?> advice) {
    return new Catalogue.Entry(
        new SeededBug(name, description, 25, "apart", List.of("island"), 10),
        List.of(new Patch("io.caxton.state.apart.MergeCalls", method, arguments, advice)));
  }

  static final class WithoutLast {
    @Advice.OnMethodExit
    static void exit(@Advice.Return(readOnly = false) List<?> calls) {
      calls = calls.subList(0, Math.max(0, calls.size() - 1));
    }
  }

  static final class Reversed {
    @Advice.OnMethodExit
    static void exit(@Advice.Return(readOnly = false) List<?> calls) {
      calls = calls.reversed();
    }
  }
}
