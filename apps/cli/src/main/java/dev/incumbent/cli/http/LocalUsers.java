package dev.incumbent.cli.http;

import java.util.Locale;
import java.util.Map;

/** Whether a server on loopback admits the host's other users without a token. */
public final class LocalUsers {
  /** The container image sets it, because only a pod's own containers share its loopback. */
  public static final String VARIABLE = "INCUMBENT_ALLOW_ALL_USERS";

  private LocalUsers() {}

  static boolean areAllAllowed(Map<String, String> environment) {
    return switch (environment.getOrDefault(VARIABLE, "").toLowerCase(Locale.ROOT)) {
      case "true" -> true;
      case "false", "" -> false;
      default ->
          throw new IllegalArgumentException(
              "$" + VARIABLE + " is invalid: expected true or false");
    };
  }
}
