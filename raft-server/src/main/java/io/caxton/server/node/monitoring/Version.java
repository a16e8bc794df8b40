package io.caxton.server.node.monitoring;

import java.io.File;
import java.io.IOException;
import java.net.JarURLConnection;
import java.net.URL;
import java.util.Objects;
import java.util.jar.Attributes;
import java.util.jar.JarFile;

/** This build's version, from the jar's manifest. */
public final class Version {
  private static final Attributes.Name COMMIT = new Attributes.Name("Implementation-Commit");
  private static final String BUILD = readBuild();

  private Version() {}

  public static String text() {
    return Objects.requireNonNullElse(
        Version.class.getPackage().getImplementationVersion(), "development");
  }

  /** The commit it was built from, "-dirty" behind it if files had changed; empty if unknown. */
  public static String build() {
    return BUILD;
  }

  /** No clock that is set shows less: when this program's file was written; 0 if unknown. */
  public static long fileMillis() {
    return ofJar(jar -> new File(jar.getName()).lastModified(), 0L);
  }

  private static String readBuild() {
    return ofJar(
        jar ->
            jar.getManifest() == null
                ? ""
                : Objects.requireNonNullElse(
                    jar.getManifest().getMainAttributes().getValue(COMMIT), ""),
        "");
  }

  private interface Reader<T> {
    T read(JarFile jar) throws IOException;
  }

  /** Not by the code source, which classes from the JVM's own archive may lack. */
  private static <T> T ofJar(Reader<T> reader, T unknown) {
    URL own = Version.class.getResource("Version.class");
    try {
      if (own != null && own.openConnection() instanceof JarURLConnection connection) {
        connection.setUseCaches(false);
        try (JarFile jar = connection.getJarFile()) {
          return reader.read(jar);
        }
      }
    } catch (IOException e) {
      return unknown;
    }
    return unknown;
  }
}
