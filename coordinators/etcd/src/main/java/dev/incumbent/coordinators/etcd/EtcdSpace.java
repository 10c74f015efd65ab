package dev.incumbent.coordinators.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.net.ssl.HttpsURLConnection;

/** A member's {@code dbSizeInUse} and its space quota. */
record EtcdSpace(long usedBytes, long quotaBytes) {
  private static final int TIMEOUT_MILLIS = 2_000;
  private static final int MAX_METRICS_BYTES = 4 << 20;
  private static final Logger LOG = System.getLogger(EtcdSpace.class.getName());

  /**
   * Blocks while it reads both. {@code /metrics} has both, and needs no login. If it is not served,
   * the URI must give the quota, and the status gives the size.
   */
  static Optional<EtcdSpace> read(EtcdConnection connection, EtcdAddress address) {
    String metrics = metrics(address);
    long served = gauge(metrics, "etcd_server_quota_backend_bytes");
    long quota = served > 0 ? served : address.quotaBytes().orElse(0);
    long used = gauge(metrics, "etcd_mvcc_db_total_size_in_use_in_bytes");
    if (used <= 0 && quota > 0) {
      try {
        used = connection.status().join().getDbSizeInUse();
      } catch (RuntimeException | LinkageError e) {
        LOG.log(Level.DEBUG, "cannot read etcd's status", e);
      }
    }
    return used > 0 && quota > 0 ? Optional.of(new EtcdSpace(used, quota)) : Optional.empty();
  }

  boolean isAlmostFull() {
    return usedBytes > quotaBytes / 4 * 3;
  }

  /** Returns the metrics of the first member that answers, or an empty text. */
  private static String metrics(EtcdAddress address) {
    String scheme = address.tls().isPresent() ? "https://" : "http://";
    for (String endpoint : address.endpoints()) {
      try {
        // Directly, like the gRPC calls.
        var http =
            (HttpURLConnection)
                URI.create(scheme + endpoint + "/metrics").toURL().openConnection(Proxy.NO_PROXY);
        if (http instanceof HttpsURLConnection https) {
          https.setSSLSocketFactory(address.tls().orElseThrow().getSocketFactory());
        }
        http.setInstanceFollowRedirects(false);
        http.setConnectTimeout(TIMEOUT_MILLIS);
        http.setReadTimeout(TIMEOUT_MILLIS);
        try (InputStream in = http.getInputStream()) {
          return new String(in.readNBytes(MAX_METRICS_BYTES), UTF_8);
        } finally {
          http.disconnect();
        }
      } catch (IOException | RuntimeException e) {
        LOG.log(Level.DEBUG, "cannot read the metrics of " + endpoint, e);
      }
    }
    return "";
  }

  /** Returns 0 if it is missing or negative, as a disabled quota is. */
  private static long gauge(String metrics, String name) {
    var value = Pattern.compile("\n" + name + " (\\d+(\\.\\d+)?(e\\+\\d+)?)\n").matcher(metrics);
    return value.find() ? (long) Double.parseDouble(value.group(1)) : 0;
  }
}
