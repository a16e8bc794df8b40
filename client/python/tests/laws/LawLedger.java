import static java.nio.charset.StandardCharsets.UTF_8;

import io.caxton.client.codec.Codec;
import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.Map;

/** Appends to the ledger. It uses streams, because an interrupt would close a channel. */
final class LawLedger {
  private static final String FOLDER = System.getenv("LAWS_FOLDER");

  private LawLedger() {}

  /** Takes names and values in turn. Unlike Map.of, it keeps their order and allows null. */
  static Map<String, Object> object(Object... pairs) {
    Map<String, Object> fields = new LinkedHashMap<>();
    for (int i = 0; i < pairs.length; i += 2) {
      fields.put((String) pairs[i], pairs[i + 1]);
    }
    return fields;
  }

  static void write(String event, Map<String, Object> fields) {
    long pid = ProcessHandle.current().pid();
    Map<String, Object> line = object("event", event, "ms", System.currentTimeMillis(), "pid", pid);
    line.putAll(fields);
    String json = new String(Codec.json().encode(line, Object.class), UTF_8);
    append(new File(FOLDER, "ledger"), "\n" + json + "\n");
  }

  /** Returns the number of this call of a body, counted over all workers from 1. */
  static int countCall(String run, String key) {
    File counter = new File(FOLDER, (run + ":" + key).replace('/', '_'));
    append(counter, ".");
    return (int) counter.length();
  }

  private static void append(File file, String text) {
    try (FileOutputStream out = new FileOutputStream(file, true)) {
      out.write(text.getBytes(UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
