package dev.incumbent.coordinators.jdbc;

/**
 * The identity of the database that a URL resolves to, as far as the operating system reports it. A
 * connection that was opened to a different one is no longer used.
 *
 * @param server identifies the database; empty if only the database itself can do that
 * @param log identifies its log file
 */
record DatabasePlace(String server, String log) {
  static final DatabasePlace UNKNOWN = new DatabasePlace("", "");

  /** The value of {@link #server} if the database file does not exist. */
  static final String NOTHING = "nothing";

  boolean isVacant() {
    return server.equals(NOTHING);
  }
}
