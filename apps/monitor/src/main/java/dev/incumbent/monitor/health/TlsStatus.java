package dev.incumbent.monitor.health;

import com.google.gson.JsonObject;
import dev.incumbent.session.NodeView;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What a node with a credential reports about TLS.
 *
 * @param required false while it also accepts plain connections
 * @param peerExpiry the first expiry among the certificates of its connected clients and peers
 * @param clientExpiries by name, those of its clients that expire soonest
 * @param reloadFailed whether its credential file has changed into something unusable
 */
public record TlsStatus(
    boolean required,
    long plainConnections,
    Instant expiry,
    Optional<Instant> peerExpiry,
    Map<String, Instant> clientExpiries,
    boolean reloadFailed) {

  /** Below the 30 days that are left when cert-manager renews a certificate by default. */
  private static final Duration WARNING_PERIOD = Duration.ofDays(28);

  /** Empty if the node has no credential. */
  public static Optional<TlsStatus> of(NodeView view) {
    Map<String, Long> counters = view.counters();
    return instant(counters, "tls.expiry.epoch.seconds")
        .map(expiry ->
            new TlsStatus(
                counters.getOrDefault("tls.required", 0L) > 0,
                counters.getOrDefault("tls.plain.connections", 0L),
                expiry,
                instant(counters, "tls.peer.expiry.epoch.seconds"),
                clientExpiries(counters),
                counters.getOrDefault("tls.reload.failed", 0L) > 0));
  }

  private static Map<String, Instant> clientExpiries(Map<String, Long> counters) {
    Map<String, Instant> expiries = new TreeMap<>();
    named(counters, "tls.client.expiry.epoch.seconds:")
        .forEach((name, seconds) -> expiries.put(name, Instant.ofEpochSecond(seconds)));
    return expiries;
  }

  private static Optional<Instant> instant(Map<String, Long> counters, String name) {
    return Optional.ofNullable(counters.get(name)).map(Instant::ofEpochSecond);
  }

  /** Its part of the node's line. */
  public String text() {
    return (required ? "TLS" : "TLS OPTIONAL (" + plainConnections + " plain)")
        + "  certificate until "
        + expiry.atOffset(ZoneOffset.UTC).toLocalDate();
  }

  /** What an operator must act on. */
  public List<String> warnings(String node, Instant now) {
    List<String> warnings = new ArrayList<>();
    if (!required) {
      warnings.add(
          ("nothing is protected while node %s accepts plain connections (%s open). When none"
                  + " are left, restart it without --insecure-network")
              .formatted(node, plainConnections));
    }
    Instant horizon = now.plus(WARNING_PERIOD);
    if (expiry.isBefore(horizon)) {
      warnings.add(
          "the certificate of node %s expires %s. Replace its credential file"
              .formatted(node, when(expiry, now)));
    }
    clientExpiries.forEach((name, at) ->
        warnings.add(
            "the certificate of client '%s' expires %s. Issue a new one"
                .formatted(name, when(at, now))));
    peerExpiry
        .filter(
            it -> it.isBefore(horizon) && it.isBefore(expiry) && !clientExpiries.containsValue(it))
        .ifPresent(it ->
            warnings.add(
                "the certificate of a client or peer of node %s expires %s. Issue a new one"
                    .formatted(node, when(it, now))));
    if (reloadFailed) {
      warnings.add(
          "node %s cannot use its changed credential file and keeps the previous one. See its log"
              .formatted(node));
    }
    return warnings;
  }

  private static String when(Instant expiry, Instant now) {
    long days = Duration.between(now, expiry).toDays();
    return (days < 1 ? "within a day" : days == 1 ? "in 1 day" : "in " + days + " days")
        + ", at "
        + expiry;
  }

  public JsonObject json() {
    JsonObject object = new JsonObject();
    object.addProperty("required", required);
    object.addProperty("plainConnections", plainConnections);
    object.addProperty("expiresAt", expiry.toString());
    object.addProperty("peerExpiresAt", peerExpiry.map(Instant::toString).orElse(null));
    object.addProperty("reloadFailed", reloadFailed);
    return object;
  }

  /** The counters that start with {@code prefix}, by the rest of their names. */
  private static Map<String, Long> named(Map<String, Long> counters, String prefix) {
    Map<String, Long> found = new TreeMap<>();
    counters.forEach((name, value) -> {
      if (name.startsWith(prefix)) {
        found.put(name.substring(prefix.length()), value);
      }
    });
    return found;
  }
}
