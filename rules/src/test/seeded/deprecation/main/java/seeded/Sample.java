package seeded;

/** Calls a deprecated method of the JDK. */
final class Sample {
  private Sample() {}

  static boolean isBlank(char character) {
    return Character.isSpace(character);
  }
}
