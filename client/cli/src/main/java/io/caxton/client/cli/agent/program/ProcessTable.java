package io.caxton.client.cli.agent.program;

import java.io.BufferedReader;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A snapshot of the machine's live processes, from /proc or, on macOS, from ps. */
final class ProcessTable {
  /** Descendants inherit this variable, so it identifies those that left the program's session. */
  static final String MARKER_VARIABLE = "CAXTON_TASK_MARKER";

  private static final Pattern MARKER = Pattern.compile("(?:^|\0)" + MARKER_VARIABLE + "=([^\0]*)");
  private static final boolean HAS_PROC = Files.exists(Path.of("/proc/self/stat"));
  private static final ReentrantLock READING = new ReentrantLock();
  private static ProcessTable latest;

  /**
   * @param session the process group where ps is used, because macOS does not show session ids
   */
  record Entry(long pid, long parent, long session) {}

  private final long beganNanos = System.nanoTime();
  private final List<Entry> entries = HAS_PROC ? fromProc() : fromPs();
  private final Map<Long, String> markers = new ConcurrentHashMap<>();

  private ProcessTable() {}

  /** Returns a snapshot that was begun after this call. Concurrent callers share one. */
  static ProcessTable read() {
    long askedNanos = System.nanoTime();
    READING.lock();
    try {
      if (latest == null || latest.beganNanos - askedNanos <= 0) {
        latest = new ProcessTable();
      }
      return latest;
    } finally {
      READING.unlock();
    }
  }

  List<Entry> entries() {
    return entries;
  }

  /** Empty if the process has no marker, or if its environment cannot be read. */
  String marker(long pid) {
    return markers.computeIfAbsent(
        pid,
        key -> {
          Matcher marker = MARKER.matcher(procFile(key + "/environ"));
          return marker.find() ? marker.group(1) : "";
        });
  }

  /** False if /proc belongs to another PID namespace, where the same ids mean other processes. */
  static boolean isUsable() {
    return !HAS_PROC || procFile("self/stat").startsWith(ProcessHandle.current().pid() + " ");
  }

  private static List<Entry> fromProc() {
    List<Entry> entries = new ArrayList<>();
    String[] names = isUsable() ? new File("/proc").list() : null;
    for (String name : Objects.requireNonNullElse(names, new String[0])) {
      String stat = Character.isDigit(name.charAt(0)) ? procFile(name + "/stat") : "";
      if (!stat.isEmpty()) {
        // See proc_pid_stat(5). The command name before these fields may contain any character.
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", 19);
        boolean zombie = fields[0].equals("Z") && fields[17].equals("1");
        if (!zombie) {
          entries.add(entry(name, fields[1], fields[3]));
        }
      }
    }
    return entries;
  }

  private static List<Entry> fromPs() {
    ProcessBuilder ps = ProgramLauncher.script("exec ps -A -o pid= -o ppid= -o pgid= -o stat=");
    try (BufferedReader lines = ps.start().inputReader()) {
      return lines
          .lines()
          .map(line -> line.strip().split("\\s+"))
          .filter(fields -> !fields[3].startsWith("Z"))
          .map(fields -> entry(fields[0], fields[1], fields[2]))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot list processes with ps", e);
    }
  }

  private static Entry entry(String pid, String parent, String session) {
    return new Entry(Long.parseLong(pid), Long.parseLong(parent), Long.parseLong(session));
  }

  private static String procFile(String name) {
    try (InputStream in = new FileInputStream("/proc/" + name)) {
      return new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
    } catch (IOException goneOrNotOurs) {
      return "";
    }
  }
}
