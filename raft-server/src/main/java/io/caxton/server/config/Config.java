package io.caxton.server.config;

import io.caxton.text.Quoted;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The effective configuration: flags over environment over file over defaults, checked once.
 * Immutable.
 */
public final class Config {
  /** A value with where it came from, such as "default", "file caxton.conf", "CAXTON_NODE_ID". */
  public record Entry(Setting<?> setting, String text, Object value, String source) {}

  private final Map<Setting<?>, Entry> entries;

  private Config(Map<Setting<?>, Entry> entries) {
    this.entries = entries;
  }

  /**
   * Reads and checks everything.
   *
   * @param file see {@link SettingsFile}
   * @param environment variables; those that begin with CAXTON_ and are no setting are left alone,
   *     since scripts use some, but a near miss of a setting's name is refused
   * @param flags by setting name
   * @throws ConfigException naming the setting and what would be right
   */
  public static Config read(
      Optional<Path> file, Map<String, String> environment, Map<String, String> flags) {
    Map<String, String> fromFile = file.map(SettingsFile::read).orElse(Map.of());
    Names.refuseUnknown(fromFile.keySet(), "file " + file.map(Path::toString).orElse(""));
    Names.refuseUnknown(flags.keySet(), "the command line");
    Names.refuseNearMisses(environment.keySet());
    Map<Setting<?>, Entry> entries = new LinkedHashMap<>();
    for (Setting<?> setting : Settings.all()) {
      String variable = setting.environmentName();
      if (flags.containsKey(setting.name())) {
        put(entries, setting, flags.get(setting.name()), "--" + setting.name());
      } else if (environment.containsKey(variable)) {
        refuseRemark(setting, environment.get(variable), variable);
        put(entries, setting, environment.get(variable), variable);
      } else if (fromFile.containsKey(setting.name())) {
        put(entries, setting, fromFile.get(setting.name()), "file " + file.orElseThrow());
      } else {
        put(entries, setting, setting.defaultText(), "default");
      }
    }
    Config config = new Config(entries);
    Rules.check(config);
    return config;
  }

  @SuppressWarnings("unchecked")
  public <T> T get(Setting<T> setting) {
    return (T) entries.get(setting).value();
  }

  public String source(Setting<?> setting) {
    return entries.get(setting).source();
  }

  public Iterable<Entry> entries() {
    return entries.values();
  }

  public boolean tls() {
    return !get(Settings.TLS_CERTIFICATE).isEmpty();
  }

  /** This node among the peers; absent while it joins an existing cluster. */
  public Optional<Peer> self() {
    return get(Settings.PEERS).stream()
        .filter(peer -> peer.id().equals(get(Settings.NODE_ID)))
        .findFirst();
  }

  private static void put(
      Map<Setting<?>, Entry> entries, Setting<?> setting, String text, String source) {
    try {
      if (text.indexOf('\ufffd') >= 0) {
        throw new IllegalArgumentException("is not UTF-8");
      }
      String value = Quoted.value(text);
      refuseFolderWithQuotes(setting, text.trim(), value);
      entries.put(setting, new Entry(setting, value, setting.parser().apply(value), source));
    } catch (IllegalArgumentException e) {
      throw new ConfigException(
          setting.name() + " = \"" + text + "\" (from " + source + ") " + e.getMessage());
    }
  }

  /**
   * Container tools pass it on as a part of the value, and a shell does so only if it was meant.
   */
  private static void refuseRemark(Setting<?> setting, String text, String variable) {
    if (!text.trim().isEmpty() && !Quoted.withoutRemark(text).equals(Quoted.strip(text))) {
      throw new ConfigException(
          setting.name()
              + " = \""
              + text
              + "\" (from "
              + variable
              + ") contains a #: remove the comment, or quote the value if the # is part of "
              + "it");
    }
  }

  /** Versions that took quotes for a part of the name left data there. */
  private static void refuseFolderWithQuotes(Setting<?> setting, String typed, String value) {
    if (setting.equals(Settings.DATA_DIR) && !typed.equals(value) && Files.exists(Path.of(typed))) {
      throw new IllegalArgumentException(
          "is quoted, but a directory with the quotes in its name exists: move it to " + value);
    }
  }
}
