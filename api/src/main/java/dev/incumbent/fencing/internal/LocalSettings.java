package dev.incumbent.fencing.internal;

import java.util.Map;

/**
 * What a transaction has set with PostgreSQL's {@code SET LOCAL} or {@code set_config}, as far as
 * that can choose a tenant. A fenced connection unwraps to this type.
 *
 * @param values by the setting's name in lower case
 */
public record LocalSettings(Map<String, String> values) {
  public static final LocalSettings NONE = new LocalSettings(Map.of());

  private static volatile boolean areInUse;

  public LocalSettings {
    values = Map.copyOf(values);
  }

  /** Returns the settings of a transaction, and makes {@link #areInUse} true if it has any. */
  public static LocalSettings of(Map<String, String> values) {
    if (!values.isEmpty()) {
      areInUse = true;
    }
    return new LocalSettings(values);
  }

  /** False until a transaction of this process has had one, so that most applications never ask. */
  public static boolean areInUse() {
    return areInUse;
  }

  /** Only an application's own setting, or an extension's, has a dot in its name. */
  public static boolean isCustom(String name) {
    return name.contains(".");
  }
}
