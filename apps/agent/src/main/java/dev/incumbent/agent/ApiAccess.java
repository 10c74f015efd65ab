package dev.incumbent.agent;

import com.sun.net.httpserver.Headers;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;

/**
 * Decides who may call the API: no web page, and only holders of the token if there is one.
 *
 * <p>Thread-safe.
 */
public final class ApiAccess {
  static final Pattern TOKEN = Pattern.compile("[!-~]{16,4096}");

  private static final int MAX_TOKEN_BYTES = 4_096;
  private static final Pattern BEARER = Pattern.compile("(?i)^Bearer +");
  private static final Pattern LOOPBACK =
      Pattern.compile("(?i)(localhost|127(\\.[0-9]{1,3}){3}|\\[::1])(:[0-9]{1,5})?");
  private static final String FORM =
      "expected a readable file with 16 to 4096 ASCII characters and no spaces";

  /** Names no path, because problems are shown without the token. */
  private static final String UNUSABLE =
      "the agent's --token-file has become unusable, and no token is valid after a minute of that: "
          + FORM;

  private static final String SEND_DEFAULT =
      "Run the application as the agent's user with a library of 0.14.0 or later, or start the agent with INCUMBENT_ALLOW_ALL_USERS=true to admit every local user. Other callers must send the content of the agent's ~/";

  /** Time to finish or correct a rotation, before the leaders that use the last token stop. */
  private static final long UNUSABLE_GRACE_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final Optional<Path> file;
  private final LongSupplier nanos;
  private String remedy = "Send the content of the agent's --token-file";

  private Optional<DefaultToken> defaultToken = Optional.empty();

  /** Empty if none is required. */
  private String token = "";

  /** When unusable content was first read. Only a usable token resets it. */
  private OptionalLong unusableSinceNanos = OptionalLong.empty();

  public ApiAccess(Optional<Path> file) {
    this(file, System::nanoTime);
  }

  ApiAccess(Optional<Path> file, LongSupplier nanos) {
    this.file = file;
    this.nanos = nanos;
    file.ifPresent(this::read);
    if (file.isPresent() && token.isEmpty()) {
      throw new IllegalArgumentException(
          "--token-file '%s' is unusable: %s".formatted(file.get(), FORM));
    }
  }

  /** Admits only callers that can read a file in this home directory, which it creates. */
  public static ApiAccess ofUser(Path home, int port) {
    Path file = home.resolve(DefaultToken.name(port));
    ApiAccess access = new ApiAccess(Optional.empty());
    access.remedy = SEND_DEFAULT + DefaultToken.name(port);
    try {
      DefaultToken created = DefaultToken.create(file);
      access.token = created.value();
      access.defaultToken = Optional.of(created);
    } catch (IOException e) {
      String why =
          switch (e) {
            case AccessDeniedException _ -> "permission denied";
            case FileSystemException it ->
                Objects.toString(it.getReason(), "its directory is unusable");
            default -> e.getMessage();
          };
      throw new IllegalArgumentException(
          "cannot create the agent's token in '%s' (%s). Set HOME to a directory of this user, add --token-file FILE, or set INCUMBENT_ALLOW_ALL_USERS=true to admit every local user"
              .formatted(file, why),
          e);
    }
    return access;
  }

  boolean hasFile() {
    return file.isPresent();
  }

  /** Reads the file again, unless it is a pipe, and returns what is wrong with it. */
  synchronized Optional<String> reload() {
    file.filter(Files::isRegularFile).ifPresent(this::read);
    return unusableSinceNanos.isPresent() ? Optional.of(UNUSABLE) : Optional.empty();
  }

  /** A missing or empty file changes nothing, because it may be in the middle of a rotation. */
  private void read(Path path) {
    try (InputStream in = Files.newInputStream(path)) {
      String content = new String(in.readNBytes(2 * MAX_TOKEN_BYTES), StandardCharsets.UTF_8);
      String text = content.replaceFirst("\\A\ufeff", "").strip();
      if (TOKEN.matcher(text).matches()) {
        token = text;
        unusableSinceNanos = OptionalLong.empty();
      } else if (!text.isEmpty()) {
        markUnusable();
      }
    } catch (AccessDeniedException _) {
      markUnusable();
    } catch (IOException _) {
      // The file was removed just now, or this process has no file descriptor to spare.
    }
  }

  private void markUnusable() {
    unusableSinceNanos = OptionalLong.of(unusableSinceNanos.orElseGet(nanos));
  }

  private synchronized boolean accepts(String header) {
    if (token.isEmpty()) {
      return true;
    }
    return unusableSinceNanos.stream().allMatch(it -> nanos.getAsLong() - it < UNUSABLE_GRACE_NANOS)
        && bears(header, token);
  }

  private static boolean bears(String header, String token) {
    return MessageDigest.isEqual(
        BEARER.matcher(header).replaceFirst("Bearer ").getBytes(StandardCharsets.UTF_8),
        ("Bearer " + token).getBytes(StandardCharsets.UTF_8));
  }

  /**
   * A page that points its own host name at this machine (DNS rebinding) sends neither of the
   * browser's headers with a GET, but it sends that name, and it does not know the token.
   */
  void check(Headers headers) {
    if (headers.containsKey("Origin") || headers.containsKey("Sec-Fetch-Site")) {
      throw new ApiException(403, "forbidden", "requests from a web browser are not allowed");
    }
    if (file.isEmpty()
        && !LOOPBACK.matcher(Objects.toString(headers.getFirst("Host"), "")).matches()) {
      throw new ApiException(
          403,
          "forbidden",
          "this host name is not allowed. Use 127.0.0.1, or start the agent with --token-file");
    }
    Optional<String> problem = reload();
    String header = Objects.toString(headers.getFirst("Authorization"), "");
    if (!accepts(header)
        && defaultToken
            .flatMap(DefaultToken::findInFile)
            .filter(it -> bears(header, it))
            .isEmpty()) {
      throw new ApiException(
          401, "unauthorized", problem.orElse("the bearer token is missing or wrong. " + remedy));
    }
  }
}
