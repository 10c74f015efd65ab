package dev.incumbent.coordinators.jdbc;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/** A process that looks into a database and ends, as somebody with {@code sqlite3} does. */
final class OtherProcess {
  private OtherProcess() {}

  static List<String> query(String url, String sql) throws Exception {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String classPath = System.getProperty("java.class.path");
    Process process =
        new ProcessBuilder(
                java,
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                classPath,
                OtherProcess.class.getName(),
                url,
                sql)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    String rows = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new IOException("the other process could not run " + sql);
    }
    return rows.lines().toList();
  }

  /** As a process of its own: a URL and a query. */
  public static void main(String[] args) throws Exception {
    Stores.query(args[0], args[1]).forEach(System.out::println);
  }
}
