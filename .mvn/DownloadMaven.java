import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;

/** Downloads Maven for bin/mvnw, so that curl is not needed. Arguments: FILE SHA256 URL... */
class DownloadMaven {
  private static final int TIMEOUT_MILLIS = 30_000;

  public static void main(String[] args) throws NoSuchAlgorithmException {
    for (String url : List.of(args).subList(2, args.length)) {
      System.err.println("mvnw: downloading " + url);
      try {
        Files.write(Path.of(args[0]), download(url, args[1]));
        return;
      } catch (IOException | IllegalArgumentException e) {
        System.err.println("mvnw: the download failed: " + e);
      }
    }
    System.err.println(
        "mvnw: Set MVNW_REPOURL to the URL of a Maven repository that you can reach,");
    System.err.println("mvnw: or put Maven 3.10 or newer on the PATH.");
    System.exit(1);
  }

  private static byte[] download(String url, String sha256)
      throws IOException, NoSuchAlgorithmException {
    URLConnection connection = URI.create(url).toURL().openConnection();
    connection.setConnectTimeout(TIMEOUT_MILLIS);
    connection.setReadTimeout(TIMEOUT_MILLIS);
    try (InputStream in = connection.getInputStream()) {
      byte[] bytes = in.readAllBytes();
      String actual = HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
      if (!actual.equals(sha256)) {
        throw new IOException(
            "the file has SHA-256 " + actual + ", but " + sha256 + " is required");
      }
      return bytes;
    }
  }
}
