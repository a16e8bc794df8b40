package io.caxton.jepsen.demo.report;

import java.util.Map;

/** What a demo has shown. */
public interface DemoReport {
  /** Everything is as it must be. */
  boolean good();

  /** For scripts. */
  Map<String, Object> object();

  /** For people. */
  String text();
}
