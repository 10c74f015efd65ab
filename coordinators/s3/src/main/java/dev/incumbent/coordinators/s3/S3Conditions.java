package dev.incumbent.coordinators.s3;

import dev.incumbent.coordinators.s3.S3Bucket.PutResult;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.OutcomeUnknownException;
import dev.incumbent.error.StoreDeniedException;
import dev.incumbent.error.UnavailableException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jetbrains.annotations.ApiStatus;

/**
 * Makes conditional writes, checks that the server enforces their conditions, and finds the form of
 * ETag that it accepts. It is public only for the S3 fence, and is not a supported API.
 *
 * <p>A probe is a PUT whose condition must fail. It succeeds on a server that ignores conditions,
 * so it targets a scratch object. Methods fail as those of {@link S3Bucket} do. Thread-safe.
 *
 * <p>Two probes precede a client's first write. If the client may not write the scratch object, it
 * logs a warning and continues. The rejection of a server is tested only against a mock.
 */
@ApiStatus.Internal
public final class S3Conditions {
  static final String SCRATCH = ".incumbent-probe";

  /** Probes are billed, so a rejected server is not probed again for this long. */
  private static final Duration REJECTED_FOR = Duration.ofMinutes(1);

  /** A probe that collides with another client's proves nothing, so it is retried with jitter. */
  private static final int MAX_COLLISIONS = 4;

  private static final long COLLISION_PAUSE_NANOS = Duration.ofMillis(100).toNanos();

  private static final String NO_SUCH_ETAG = "0".repeat(32);

  /**
   * SeaweedFS before 4.18 checks a condition and writes in separate steps. Only a race would show
   * that, which delays other clients for seconds on a correct server: see {@link S3AtomicityProbe}.
   */
  private static final Pattern NOT_ATOMIC =
      Pattern.compile("SeaweedFS \\w+ ([0-3]\\.\\d+|4\\.(?:0\\d|1[0-7]))\\b");

  private enum Probe {
    ABSENT("If-None-Match", Optional.empty()),
    QUOTED("If-Match", Optional.of('"' + NO_SUCH_ETAG + '"')),
    UNQUOTED("If-Match", Optional.of(NO_SUCH_ETAG));

    private final String header;
    private final Optional<String> etag;

    Probe(String header, Optional<String> etag) {
      this.header = header;
      this.etag = etag;
    }
  }

  private enum EtagForm {
    UNKNOWN,
    AS_RECEIVED,
    UNQUOTED
  }

  private final S3Bucket bucket;
  private final String scratch;
  private final Set<Probe> passed = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean waived = new AtomicBoolean();
  private final ReentrantLock probing = new ReentrantLock();
  private Optional<String> failed = Optional.empty();
  private long failedNanos;
  private volatile boolean scratchDenied;
  private volatile EtagForm form = EtagForm.UNKNOWN;

  /**
   * Does not contact the server.
   *
   * @param directory where the scratch object goes: empty, or ending with a slash
   */
  public S3Conditions(S3Bucket bucket, String directory) {
    this.bucket = bucket;
    this.scratch = directory + SCRATCH;
  }

  /**
   * Probes the server, unless it has passed before or the scratch object is not writable.
   *
   * @param timeLeft called before each request; throws if no time is left
   * @throws StoreDeniedException if the server ignores a condition, or is known not to be atomic
   */
  public void verify(Supplier<Duration> timeLeft) {
    require(Probe.ABSENT, timeLeft);
    require(Probe.QUOTED, timeLeft);
  }

  private void require(Probe probe, Supplier<Duration> timeLeft) {
    if (passed.contains(probe) || waived.get()) {
      return;
    }
    lock(timeLeft);
    try {
      failed = failed.filter(_ -> System.nanoTime() - failedNanos < REJECTED_FOR.toNanos());
      // Probe twice: the first PUT may have created the scratch object.
      if (failed.isEmpty()
          && !passed.contains(probe)
          && lands(probe, timeLeft)
          && lands(probe, timeLeft)) {
        reject(
            "the server ignores %s on a PUT of %s".formatted(probe.header, bucket.uriOf(scratch)),
            "a server that supports conditional writes");
      }
      if (failed.isPresent()) {
        throw new StoreDeniedException(failed.get());
      }
    } finally {
      probing.unlock();
    }
  }

  private void reject(String cause, String remedy) {
    failed =
        Optional.of(cause + ", so it can elect two leaders and cannot hold a fence: use " + remedy);
    failedNanos = System.nanoTime();
  }

  /** Serializes probes, because servers delay or throttle concurrent PUTs to one key. */
  private void lock(Supplier<Duration> timeLeft) {
    try {
      boolean isLocked = false;
      while (!isLocked) {
        long nanos = Math.min(timeLeft.get().toNanos(), COLLISION_PAUSE_NANOS);
        isLocked = probing.tryLock(nanos, TimeUnit.NANOSECONDS);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw unverified("the thread was interrupted");
    }
  }

  private boolean lands(Probe probe, Supplier<Duration> timeLeft) {
    try {
      PutResult result = send(probe, timeLeft);
      scratchDenied = false;
      if (result != PutResult.WRITTEN && admitsVersion()) {
        passed.add(probe);
      }
      return result == PutResult.WRITTEN;
    } catch (StoreDeniedException _) {
      scratchDenied = admitsVersion();
      return false;
    } catch (OutcomeUnknownException e) {
      throw unverified(e.failure().message());
    }
  }

  private boolean admitsVersion() {
    Matcher server = NOT_ATOMIC.matcher(bucket.server());
    boolean isNotAtomic = server.lookingAt();
    if (isNotAtomic) {
      reject(
          "SeaweedFS " + server.group(1) + " lets concurrent conditional PUTs all succeed",
          "4.18 or later");
    }
    return !isNotAtomic;
  }

  private PutResult send(Probe probe, Supplier<Duration> timeLeft) {
    S3Document document = S3Document.of("incumbent-probe/1", Map.of(), new byte[0]);
    for (int collisions = 1; ; collisions++) {
      PutResult result = bucket.put(scratch, probe.etag, document, timeLeft);
      if (result != PutResult.CONFLICT) {
        return result;
      }
      if (collisions == MAX_COLLISIONS) {
        throw unverified("every PUT of " + bucket.uriOf(scratch) + " met another (HTTP 409)");
      }
      LockSupport.parkNanos(
          ThreadLocalRandom.current().nextLong(collisions * COLLISION_PAUSE_NANOS));
    }
  }

  private static IncumbentException unverified(String why) {
    String message = "the server's conditional writes could not be checked: " + why;
    return new UnavailableException(Failure.of(FailureCode.UNAVAILABLE, message));
  }

  /**
   * Writes an object if it still has this ETag or, without one, if it does not exist.
   *
   * @return false if the condition failed
   */
  public boolean put(
      String key, Optional<String> etag, S3Document document, Supplier<Duration> timeLeft) {
    EtagForm used = form;
    Optional<String> unquoted = etag.map(it -> it.replace("\"", ""));
    PutResult result =
        bucket.put(key, used == EtagForm.UNQUOTED ? unquoted : etag, document, timeLeft);
    // DigitalOcean Spaces and some versions of Ceph match only an ETag without its quotes.
    if (used == EtagForm.UNKNOWN
        && result == PutResult.MISMATCH
        && !unquoted.equals(etag)
        && stillHas(key, etag, timeLeft)) {
      require(Probe.UNQUOTED, timeLeft);
      used = EtagForm.UNQUOTED;
      result = bucket.put(key, unquoted, document, timeLeft);
    }
    if (result != PutResult.WRITTEN) {
      return false;
    }
    if (etag.isPresent()) {
      form = used == EtagForm.UNKNOWN ? EtagForm.AS_RECEIVED : used;
    }
    waiveIfDenied();
    return true;
  }

  private boolean stillHas(String key, Optional<String> etag, Supplier<Duration> timeLeft) {
    try {
      return bucket.get(key, 1, timeLeft).map(S3Bucket.Download::etag).equals(etag);
    } catch (IncumbentException _) {
      // The caller reads the object after a conflict, and reports the failure.
      return false;
    }
  }

  /** Runs after a successful write, so credentials that cannot write yet are probed later. */
  private void waiveIfDenied() {
    if (scratchDenied && !waived.getAndSet(true)) {
      String message =
          "%s may not be written, so it is unknown whether the server enforces conditional writes."
              + " Allow s3:PutObject and s3:GetObject on it, or run 'incumbent doctor'";
      System.getLogger(S3Conditions.class.getPackageName())
          .log(Level.WARNING, message.formatted(bucket.uriOf(scratch)));
    }
  }
}
