package dev.incumbent.coordinators.jdbc;

import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Ensures that only one copy of the SQLite library opens a file in this process.
 *
 * <p>POSIX locks belong to the process, so closing the file anywhere releases all of them. The
 * library protects its own connections from this, but each class loader with the driver loads a
 * separate copy. The copies are coordinated through system properties, which all class loaders
 * share.
 *
 * <p>Source: SQLite's "How To Corrupt An SQLite Database File", 2.2 and 2.2.1.
 *
 * <p>Threads: thread-safe.
 */
final class SqliteLibraries {
  private static final String PREFIX = "incumbent.sqlite.";

  private SqliteLibraries() {}

  /**
   * Registers a user of the file.
   *
   * @param driver a class whose loader has loaded the library
   * @return the action that unregisters the user, once all its connections are closed
   * @throws IllegalArgumentException if another copy of the library has the file open
   */
  static Runnable enter(Path file, Class<?> driver, String label) {
    String key = PREFIX + file;
    ClassLoader loader = driver.getClassLoader();
    String library = Integer.toHexString(System.identityHashCode(loader)) + " ";
    Object now =
        System.getProperties()
            .compute(key, (_, held) -> held == null ? library + 1 : add(held, library, 1));
    if (!now.toString().startsWith(library)) {
      throw JdbcAddress.refused(
          label,
          "another class loader in this process has the file open with a separate copy of"
              + " the SQLite driver, and the first copy to close it would release the locks of"
              + " both. Load the driver once, in a shared class loader");
    }
    AtomicBoolean left = new AtomicBoolean();
    return () -> {
      if (left.compareAndSet(false, true)) {
        System.getProperties().computeIfPresent(key, (_, held) -> add(held, library, -1));
      }
    };
  }

  /** Adjusts the library's user count; null at zero. Another library's entry stays unchanged. */
  private static @Nullable Object add(Object held, String library, int more) {
    String text = held.toString();
    if (!text.startsWith(library)) {
      return held;
    }
    int users = Integer.parseInt(text.substring(library.length())) + more;
    return users == 0 ? null : library + users;
  }
}
