import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Document;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/**
 * Prints the slowest classes, skips and failures from Surefire's reports. The arguments are the
 * user's selection of tests, which may be empty, and then the checks that bin/test skipped itself.
 */
class TestSummary {
  private static final int SLOWEST_SHOWN = 15;
  private static final int DETAIL_CHARS_MAX = 1_500;

  private record Timing(String name, double seconds) {}

  private final List<Timing> timings = new ArrayList<>();
  private final List<String> skipped = new ArrayList<>();
  private final List<String> failed = new ArrayList<>();
  private int tests;

  public static void main(String[] args) throws Exception {
    TestSummary summary = new TestSummary();
    summary.skipped.addAll(List.of(args).subList(1, args.length));
    try (Stream<Path> files = Files.walk(Path.of("."), 5)) {
      for (Path report : files.filter(TestSummary::isReport).sorted().toList()) {
        summary.read(report);
      }
    }
    if (summary.tests == 0 && !args[0].isEmpty()) {
      System.err.println("No test ran for '" + args[0] + "'. Check the name and the build output.");
      System.exit(1);
    }
    summary.print();
    System.exit(summary.failed.isEmpty() ? 0 : 1);
  }

  private static boolean isReport(Path file) {
    return file.toString().matches(".*/target/surefire-reports/TEST-.*\\.xml");
  }

  private void read(Path report) throws Exception {
    Document xml = DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(report.toFile());
    // The suite is the root of Surefire's reports, but not of pytest's.
    Element suite = (Element) xml.getElementsByTagName("testsuite").item(0);
    String name = suite.getAttribute("name").replace("io.caxton.", "");
    timings.add(new Timing(name, Double.parseDouble(suite.getAttribute("time").replace(",", ""))));
    for (Element test : children(suite, "testcase")) {
      tests++;
      String label = name + "#" + test.getAttribute("name") + ": ";
      children(test, "skipped").forEach(skip -> skipped.add(label + reason(skip)));
      children(test, "failure").forEach(failure -> failed.add(label + report + detail(failure)));
      children(test, "error").forEach(error -> failed.add(label + report + detail(error)));
    }
  }

  private static List<Element> children(Element parent, String tag) {
    NodeList nodes = parent.getElementsByTagName(tag);
    return IntStream.range(0, nodes.getLength()).mapToObj(i -> (Element) nodes.item(i)).toList();
  }

  /** A disabled test has a message, whereas a failed assumption has only a stack trace. */
  private static String reason(Element skip) {
    String text =
        skip.hasAttribute("message") ? skip.getAttribute("message") : skip.getTextContent();
    return text.split("\n\\s+at ", 2)[0]
        .replaceFirst("^\\S+Exception: ", "")
        .replaceAll("\\s+", " ");
  }

  /** A CI service may keep only the end of the output, and none of the reports. */
  private static String detail(Element failure) {
    String text = reason(failure).strip();
    return "\n    " + text.substring(0, Math.min(text.length(), DETAIL_CHARS_MAX));
  }

  private void print() {
    System.out.printf("%nSlowest of %d test classes (%d tests):%n", timings.size(), tests);
    timings.stream()
        .sorted(Comparator.comparingDouble(Timing::seconds).reversed())
        .limit(SLOWEST_SHOWN)
        .forEach(
            each -> System.out.printf(Locale.ROOT, "%8.1f s  %s%n", each.seconds(), each.name()));
    printList("Skipped", skipped);
    printList("Failed", failed);
  }

  private static void printList(String title, List<String> lines) {
    System.out.printf("%n%s: %d%n", title, lines.size());
    lines.forEach(line -> System.out.println("  " + line));
  }
}
