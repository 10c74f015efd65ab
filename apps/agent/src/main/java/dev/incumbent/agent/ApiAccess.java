package dev.incumbent.agent;

import com.sun.net.httpserver.Headers;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Decides who may call the API: no web page, and only holders of the token if there is one.
 *
 * <p>Thread-safe.
 */
public final class ApiAccess {
  private static final int MAX_TOKEN_BYTES = 4_096;
  private static final Pattern TOKEN = Pattern.compile("[!-~]{16,4096}");
  private static final Pattern BEARER = Pattern.compile("(?i)^Bearer +");
  private static final Pattern LOOPBACK =
      Pattern.compile("(?i)(localhost|127(\\.[0-9]{1,3}){3}|\\[::1])(:[0-9]{1,5})?");

  private final Optional<Path> file;
  private volatile String token = "";

  public ApiAccess(Optional<Path> file) {
    this.file = file;
    if (file.isPresent() && reload(file.get()).isEmpty()) {
      throw new IllegalArgumentException(
          "--token-file '%s' is unusable: expected a readable file with 16 to 4096 ASCII characters and no spaces"
              .formatted(file.get()));
    }
  }

  /** Keeps the last token while the file is being replaced. */
  private String reload(Path path) {
    try (InputStream in = Files.newInputStream(path)) {
      String text = new String(in.readNBytes(2 * MAX_TOKEN_BYTES), StandardCharsets.UTF_8).strip();
      if (TOKEN.matcher(text).matches()) {
        token = text;
      }
      return token;
    } catch (IOException e) {
      return token;
    }
  }

  /**
   * A page that points its own host name at this machine (DNS rebinding) sends neither of the
   * browser's headers with a GET, but it sends that name, and it does not know the token.
   */
  void check(Headers headers) {
    if (headers.containsKey("Origin") || headers.containsKey("Sec-Fetch-Site")) {
      throw new ApiException(403, "forbidden", "requests from a web browser are not allowed");
    }
    if (file.isEmpty()) {
      if (!LOOPBACK.matcher(Objects.toString(headers.getFirst("Host"), "")).matches()) {
        throw new ApiException(
            403,
            "forbidden",
            "this host name is not allowed. Use 127.0.0.1, or start the agent with --token-file");
      }
      return;
    }
    String header = Objects.toString(headers.getFirst("Authorization"), "");
    if (!MessageDigest.isEqual(
        BEARER.matcher(header).replaceFirst("Bearer ").getBytes(StandardCharsets.UTF_8),
        ("Bearer " + reload(file.get())).getBytes(StandardCharsets.UTF_8))) {
      throw new ApiException(
          401,
          "unauthorized",
          "the bearer token is missing or wrong. Send the content of the agent's --token-file");
    }
  }
}
