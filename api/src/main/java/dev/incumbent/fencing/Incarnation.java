package dev.incumbent.fencing;

import java.util.Optional;

/**
 * Uniquely identifies the process that a leadership was granted to. Fencing actions rely on it,
 * because a candidate name or a process id may since have been reused.
 *
 * <p>Its text form is {@code host/pid/start/client}, followed by {@code /pod} if there is a pod.
 * The coordinator stores the text as is, and uses it only to determine whether two campaigns come
 * from the same client in the same process.
 *
 * <p>Not guaranteed: that host names are unique. That is the operator's responsibility.
 *
 * <p>Immutable and thread-safe.
 *
 * @param host the host name as the process saw it
 * @param pid the process id on that host
 * @param startMillis the process start time in epoch milliseconds, as reported by the operating
 *     system; distinguishes the process from a later one with the same id
 * @param client a random string that distinguishes the clients of one process
 * @param podUid the UID of the Kubernetes pod that the process ran in, if it was provided
 */
public record Incarnation(
    String host, long pid, long startMillis, String client, Optional<String> podUid) {
  private static final int PARTS = 4;

  /** Parses an incarnation from its text form. Returns empty if the text has another form. */
  public static Optional<Incarnation> find(String text) {
    String[] parts = text.split("/", -1);
    if (parts.length < PARTS || parts.length > PARTS + 1) {
      return Optional.empty();
    }
    for (String part : parts) {
      if (part.isEmpty()) {
        return Optional.empty();
      }
    }
    try {
      Optional<String> pod = parts.length > PARTS ? Optional.of(parts[PARTS]) : Optional.empty();
      return Optional.of(
          new Incarnation(
              parts[0], Long.parseLong(parts[1]), Long.parseLong(parts[2]), parts[3], pod));
    } catch (NumberFormatException _) {
      return Optional.empty();
    }
  }

  @Override
  public String toString() {
    String process = host + "/" + pid + "/" + startMillis + "/" + client;
    return podUid.map(uid -> process + "/" + uid).orElse(process);
  }
}
