package io.caxton.jepsen;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Reads the shell blocks of a page in docs/how-to. */
final class GuideCommands {
  private static final Pattern BLOCK = Pattern.compile("(?ms)^```sh\n(.*?)^```$");
  private static final String END = "<!-- OperationsGuidesTest";

  private GuideCommands() {}

  /** Returns the blocks in order, up to the page's end marker if it has one. */
  static List<String> of(String page) throws IOException {
    String text = Files.readString(Path.of("../docs/how-to", page)).split(END, 2)[0];
    return BLOCK.matcher(text).results().map(block -> block.group(1)).toList();
  }

  static String startingWith(String page, String prefix) throws IOException {
    return of(page).stream()
        .filter(block -> block.startsWith(prefix))
        .findFirst()
        .orElseThrow(() -> new AssertionError(page + " has no block that starts with " + prefix));
  }
}
