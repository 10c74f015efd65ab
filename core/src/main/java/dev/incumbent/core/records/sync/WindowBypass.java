package dev.incumbent.core.records.sync;

/**
 * Which call the next step of a {@link RecordSync} may make although the {@code CallWindow} has no
 * room.
 */
enum WindowBypass {
  NONE,
  /** Directly after a read, which would be outdated after another wait. */
  WRITE,
  /** The same, even if a notification has arrived since, because one may always have. */
  RACE,
  ANY
}
