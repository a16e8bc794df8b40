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
              "the last call of a batch is left out",
              "unmerged",
              1,
              WithoutLast.class),
          bug(
              "merge-doubled",
              "another try of a call is merged too",
              "isFirstTry",
              3,
              RunCatalogue.Always.class),
          bug("merge-reordered", "a batch is merged from its end", "unmerged", 1, Reversed.class));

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
