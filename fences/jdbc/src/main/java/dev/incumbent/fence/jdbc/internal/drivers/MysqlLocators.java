package dev.incumbent.fence.jdbc.internal.drivers;

import dev.incumbent.fencing.internal.MissingHooks;
import java.sql.Blob;

/** With {@code emulateLocators}, a blob of MySQL's driver writes with statements of its own. */
public final class MysqlLocators {
  private static final String LOCATOR = "com.mysql.cj.jdbc.BlobFromLocator";

  private MysqlLocators() {}

  public static boolean isLocator(Object value) {
    Class<?> type = value.getClass();
    // If the driver renames it, any of its blobs may be one. The class named Blob is a copy.
    return type.getName().equals(LOCATOR)
        || (value instanceof Blob
            && type.getName().startsWith("com.mysql.")
            && !type.getName().endsWith(".Blob")
            && !MissingHooks.isPresent(LOCATOR, type.getClassLoader()));
  }
}
