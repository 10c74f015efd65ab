package dev.incumbent.fence.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Names;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.fencing.TokenSpace;
import dev.incumbent.fencing.WriterIdentity;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The request header {@code Fencing-Token: token=7; grant=HEX; cluster=ID; election=NAME}. The
 * fields have this order, and the last two are percent-encoded UTF-8.
 *
 * <p>The header is not signed, and does not authenticate its sender. Thread-safe.
 */
public final class FencingHeader {
  /** The header's name. */
  public static final String NAME = "Fencing-Token";

  /** The service does not know the caller's lease. Safety depends only on the token (S-3). */
  private static final Duration ASSUMED_LEASE = Duration.ofSeconds(30);

  private static final Pattern VALUE =
      Pattern.compile(
          "token=(\\d{1,16}); ?grant=(\\p{XDigit}{32}); ?cluster=([\\w.~*%-]{1,765}); ?election=([\\w.~*%-]{1,765})");

  private FencingHeader() {}

  /** Returns the header's value for a writer. It is constant for a leadership. */
  public static String format(WriterIdentity writer) {
    return "token=%s; grant=%s; cluster=%s; election=%s"
        .formatted(
            writer.token(),
            writer.grant(),
            encode(writer.space().cluster()),
            encode(writer.space().election().value()));
  }

  /**
   * Returns the identity that a request presents. Pass it to the write method of the service's own
   * fence; parsing alone checks nothing. Its remaining time is always 30 s.
   *
   * @param value the header's value, or null if the request has none
   * @throws InvalidFencingHeaderException if the header is missing or malformed. The message does
   *     not repeat the value
   */
  public static WriterIdentity parse(@Nullable String value) {
    if (value == null) {
      throw new InvalidFencingHeaderException("is missing");
    }
    Matcher fields = VALUE.matcher(value.strip());
    if (!fields.matches()) {
      throw new InvalidFencingHeaderException("is malformed");
    }
    try {
      String cluster = Names.require("cluster id", URLDecoder.decode(fields.group(3), UTF_8));
      return new WriterIdentity(
          new TokenSpace(cluster, new ElectionName(URLDecoder.decode(fields.group(4), UTF_8))),
          new FencingToken(Long.parseLong(fields.group(1))),
          GrantId.parse(fields.group(2)),
          () -> ASSUMED_LEASE);
    } catch (IllegalArgumentException _) {
      throw new InvalidFencingHeaderException("has a token out of range, or an invalid id or name");
    }
  }

  static String encode(String text) {
    return URLEncoder.encode(text, UTF_8).replace("+", "%20");
  }
}
