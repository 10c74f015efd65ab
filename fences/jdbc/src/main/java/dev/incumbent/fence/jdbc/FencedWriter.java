package dev.incumbent.fence.jdbc;

import dev.incumbent.election.Leadership;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.fencing.TokenSpace;
import dev.incumbent.fencing.WriterIdentity;
import dev.incumbent.fencing.internal.TimeLeft;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * The identity that a fenced transaction presents to the database, captured when the leadership was
 * granted (S-6).
 *
 * @param remaining supplies the time left until the leadership's deadline, or zero once it has
 *     passed
 */
public record FencedWriter(
    TokenSpace space, FencingToken token, GrantId grant, Supplier<Duration> remaining) {
  /** Returns the writer for a leadership. */
  public static FencedWriter of(Leadership leadership) {
    return new FencedWriter(
        leadership.space(), leadership.token(), leadership.grant(), new TimeLeft(leadership));
  }

  /** Returns the writer for an identity in the form that all fences share. */
  public static FencedWriter from(WriterIdentity identity) {
    return new FencedWriter(
        identity.space(), identity.token(), identity.grant(), identity.remaining());
  }

  /** Returns this writer in the form that all fences share. */
  public WriterIdentity identity() {
    return new WriterIdentity(space, token, grant, remaining);
  }
}
