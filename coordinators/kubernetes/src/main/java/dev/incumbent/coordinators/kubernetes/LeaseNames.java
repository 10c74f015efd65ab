package dev.incumbent.coordinators.kubernetes;

import dev.incumbent.election.ElectionName;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Maps election names to Lease names. A valid Kubernetes name is used unchanged, so other electors
 * with that name use the same Lease. Any other name becomes {@code 0-incumbent-READABLE-HASH},
 * where the hash makes it unique.
 */
final class LeaseNames {
  /** The prefix of generated names. It sorts before nearly all others; no plain name has it. */
  private static final String RESERVED = "0-incumbent-";

  /** The Lease that stores the coordinator id. Unlike generated names, it has no hash suffix. */
  static final String COORDINATOR = RESERVED + "coordinator";

  private static final Pattern VALID =
      Pattern.compile("[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*");

  private static final int MAX_NAME = 253;
  private static final int MAX_LABEL = 63;
  private static final int READABLE = 60;
  private static final int HASH = 40;

  private LeaseNames() {}

  static String of(ElectionName election) {
    String name = election.value();
    boolean isPlain = name.length() <= MAX_NAME && VALID.matcher(name).matches();
    return isPlain && !name.startsWith(RESERVED) ? name : RESERVED + shortened(name, READABLE);
  }

  /** Whether this Lease sorts after all generated names in the API server's order. */
  static boolean isBeyondReserved(String lease) {
    return lease.compareTo(RESERVED) > 0 && !lease.startsWith(RESERVED);
  }

  /** Returns the Lease's name for use in a label key, shortened with a hash if it is too long. */
  static String labelOf(ElectionName election) {
    String lease = of(election);
    return lease.length() <= MAX_LABEL ? lease : shortened(lease, MAX_LABEL - HASH - 1);
  }

  private static String shortened(String name, int readable) {
    String words = name.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-");
    String cut = words.substring(0, Math.min(words.length(), readable)).replaceAll("^-|-$", "");
    return cut + (cut.isEmpty() ? "" : "-") + hash(name);
  }

  private static String hash(String name) {
    try {
      byte[] digest =
          MessageDigest.getInstance("SHA-256").digest(name.getBytes(StandardCharsets.UTF_8));
      return HexFormat.of().formatHex(digest).substring(0, HASH);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JVM has SHA-256", e);
    }
  }
}
