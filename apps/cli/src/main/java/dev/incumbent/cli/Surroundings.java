package dev.incumbent.cli;

import java.io.InputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** What a command meets outside itself: its standard streams and its environment. */
public record Surroundings(
    InputStream in, PrintStream out, PrintStream err, Map<String, String> environment) {
  /** This process's own, in UTF-8 whatever the locale is. */
  public static Surroundings ofProcess() {
    return new Surroundings(
        System.in, utf8(System.out), utf8(System.err), ProcessText.environment());
  }

  private static PrintStream utf8(PrintStream stream) {
    return new PrintStream(stream, true, StandardCharsets.UTF_8);
  }

  PrintWriter outWriter() {
    return new PrintWriter(out, true, StandardCharsets.UTF_8);
  }

  PrintWriter errWriter() {
    return new PrintWriter(err, true, StandardCharsets.UTF_8);
  }
}
