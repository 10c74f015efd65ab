package dev.incumbent.output;

/** Quotes the arguments of the commands that messages suggest. */
public final class ShellWords {
  private ShellWords() {}

  /** Returns the text as one word for a POSIX shell. */
  public static String quote(String word) {
    return word.matches("[-A-Za-z0-9_./:]+") ? word : "'" + word.replace("'", "'\\''") + "'";
  }
}
