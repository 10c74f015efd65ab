package dev.incumbent.lab.command;

import java.io.PrintStream;
import java.util.Locale;
import java.util.function.Consumer;

/** Prints each line with the seconds since the start. */
record ProgressPrinter(PrintStream out, long sinceNanos) implements Consumer<String> {
  ProgressPrinter(PrintStream out) {
    this(out, System.nanoTime());
  }

  @Override
  public void accept(String line) {
    double seconds = (System.nanoTime() - sinceNanos) / 1e9;
    out.println(String.format(Locale.ROOT, "%7.1f  %s", seconds, line));
    out.flush();
  }
}
