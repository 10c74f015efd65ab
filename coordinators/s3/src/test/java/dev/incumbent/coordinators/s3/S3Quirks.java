package dev.incumbent.coordinators.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.incumbent.coordinators.s3.RequestProxy.Quirk;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/** The behaviour of other services, as a proxy in front of a correct server. */
public final class S3Quirks {
  /** DigitalOcean Spaces. */
  public static final Quirk REJECTS_QUOTED_ETAGS =
      answers(head -> head.contains("If-Match: \""), 412, "PreconditionFailed");

  public static final Quirk REJECTS_ALL_ETAGS =
      answers(head -> head.contains("If-Match: "), 412, "PreconditionFailed");

  /** An S3 directory bucket. */
  public static final Quirk LISTS_ONLY_DIRECTORIES =
      answers(
          head -> head.contains("prefix=") && !head.matches("(?s).*prefix=[^& ]*%2F[& ].*"),
          400,
          "InvalidRequest");

  /** A policy that names only the records or the fenced object. */
  public static final Quirk DENIES_THE_SCRATCH_OBJECT =
      answers(head -> head.contains(S3Conditions.SCRATCH), 403, "AccessDenied");

  private S3Quirks() {}

  /**
   * Google Cloud Storage ignores both conditions. The header is signed and cannot be removed, so
   * every PUT that matches the text is reported as a success.
   */
  public static Quirk ignores(String condition) {
    return answers(head -> head.contains("\r\n" + condition), 200, "");
  }

  /** Cloudflare R2, read strictly: a key is written once a second, and other PUTs get a 429. */
  public static Quirk limitsWrites() {
    Map<String, Long> writtenNanos = new HashMap<>();
    Quirk throttle = answers(_ -> true, 429, "TooManyRequests");
    return (head, server) -> {
      if (!head.startsWith("PUT")) {
        return server.send();
      }
      String key = head.split(" ", 3)[1];
      synchronized (writtenNanos) {
        Long last = writtenNanos.get(key);
        if (last != null && System.nanoTime() - last < 1_000_000_000L) {
          return throttle.respond(head, server);
        }
        byte[] response = server.send();
        if (new String(response, UTF_8).startsWith("HTTP/1.1 200")) {
          writtenNanos.put(key, System.nanoTime());
        }
        return response;
      }
    };
  }

  public static Quirk answers(Predicate<String> heads, int status, String code) {
    String body = code.isEmpty() ? "" : "<Error><Code>" + code + "</Code></Error>";
    String response =
        "HTTP/1.1 %s X\r\nContent-Length: %s\r\nConnection: close\r\n\r\n%s"
            .formatted(status, body.length(), body);
    return (head, server) -> heads.test(head) ? response.getBytes(UTF_8) : server.send();
  }
}
