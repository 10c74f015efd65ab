package dev.incumbent.fence.s3;

import dev.incumbent.coordinators.s3.S3Address;
import dev.incumbent.coordinators.s3.S3Bucket;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.Names;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.error.OutcomeUnknownException;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.fence.s3.S3FenceObject.Part;
import dev.incumbent.fence.s3.S3FenceObject.Version;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.ContentFence;
import dev.incumbent.fencing.FenceState;
import dev.incumbent.fencing.TokenSpace;
import dev.incumbent.fencing.WriterIdentity;
import dev.incumbent.spi.CoordinatorUri;
import dev.incumbent.spi.FenceSettings;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import software.amazon.awssdk.services.s3.S3Client;

/**
 * A fence for one object in S3 or a compatible store. A leader reads and replaces its content
 * through {@link #as(Leadership)}.
 *
 * <p>Guarantees: <a href="{@docRoot}/guarantees.html#S-3">S-3 and S-4</a> for writes through {@link
 * FencedObject}. The object's first line holds the token, and every change is a PUT with {@code
 * If-Match}. A claim rewrites the object, which makes all earlier conditions fail, so it never
 * waits for a paused process. The first claim rejects a server that ignores conditions, by probing
 * the object {@code .incumbent-probe} next to the fence.
 *
 * <p>Not guaranteed: other objects; an unconditional PUT; a server whose conditional writes are not
 * atomic, which {@code incumbent doctor} tests; several copies of a replicated bucket.
 *
 * <p>Thread-safe.
 */
public final class S3Fence implements ContentFence {
  /** The maximum size of the content, which each claim downloads and uploads: 16 MiB. */
  public static final int MAX_CONTENT_BYTES = 16 << 20;

  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

  private final S3FenceObject object;
  private final String name;
  private final String lastPart;
  private volatile boolean probed;

  private S3Fence(
      Supplier<S3Bucket> bucket, String key, Duration timeout, boolean limitsEachRequest) {
    this.lastPart = key.substring(key.lastIndexOf('/') + 1);
    if (lastPart.isEmpty()) {
      throw new IllegalArgumentException(
          "the S3 fence has no object: specify its key, as in s3://BUCKET/KEY");
    }
    this.name = Names.require("fence name", "s3:" + key);
    this.object = new S3FenceObject(bucket.get(), key, timeout, limitsEachRequest);
  }

  /**
   * Returns the fence at {@code s3://BUCKET/KEY[?region=REGION][&endpoint=URL]}, without contacting
   * the server. It has a client of its own, which {@link #close} closes. Its name is {@code s3:}
   * followed by the key. Its timeout is 30 s. The settings {@code sse} and {@code kms-key} request
   * server-side encryption.
   *
   * @throws IllegalArgumentException if the URI is invalid, or the key exceeds 252 bytes
   */
  public static S3Fence of(URI uri) {
    S3Address address = S3Address.of(CoordinatorUri.of(uri.toString()), System.getenv());
    return new S3Fence(
        () -> S3Bucket.open(address, DEFAULT_TIMEOUT), address.path(), DEFAULT_TIMEOUT, false);
  }

  /** The settings' timeout is that of one request, and is often too short for a whole write. */
  static S3Fence of(CoordinatorUri uri, FenceSettings settings) {
    S3Address address = S3Address.of(uri, settings.environment());
    return new S3Fence(
        () -> S3Bucket.open(address, settings.timeout()), address.path(), settings.timeout(), true);
  }

  /**
   * Like {@link #of(URI)}, with your client, which stays open. The fence disables the client's
   * retries and replaces its call timeout, for its own requests only. They run on other threads.
   *
   * @throws IllegalArgumentException if the client has a legacy {@code RetryPolicy}, which cannot
   *     be disabled for one request
   */
  public static S3Fence of(S3Client client, String bucket, String key) {
    return new S3Fence(() -> S3Bucket.using(client, bucket), key, DEFAULT_TIMEOUT, false);
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public String scope() {
    return object.uri();
  }

  /** Returns the leader's access to the content. Its writes delay the release (S-5). */
  public FencedObject as(Leadership leadership) {
    return new FencedObject(object, WriterIdentity.of(leadership), Optional.of(leadership));
  }

  /**
   * Returns access for a writer whose leadership is held elsewhere, such as in a parent process.
   * With {@link WriterIdentity#of(Leadership)}, it also works after the stop signal, while the
   * lease is valid. Its writes do not delay the release.
   */
  public FencedObject as(WriterIdentity writer) {
    return new FencedObject(object, writer, Optional.empty());
  }

  /** Reads the content without a leadership. It may be out of date on return. */
  public byte[] read() {
    return object.require(Part.ALL, object.start()).document().content();
  }

  /**
   * {@inheritDoc}
   *
   * @param name must be the last part of the key, because the fence has only one object
   */
  @Override
  public void replace(WriterIdentity writer, String name, InputStream content) throws IOException {
    if (!name.equals(lastPart)) {
      throw new IllegalArgumentException(
          "fence %s protects only that object: use the name '%s'".formatted(scope(), lastPart));
    }
    as(writer).replace(content.readNBytes(MAX_CONTENT_BYTES + 1));
  }

  /** {@inheritDoc} The content is empty. An object that is not a fence is never overwritten. */
  @Override
  public boolean create(TokenSpace space) {
    Names.require("cluster id", space.cluster());
    for (int attempt = 0; attempt < S3FenceObject.MAX_ATTEMPTS; attempt++) {
      Optional<FenceState> existing = findState();
      if (existing.isPresent()) {
        existing.get().requireSpace(space);
        return false;
      }
      if (object.create(S3FenceObject.document(state(space, 0, ""), new byte[0]))) {
        return true;
      }
    }
    throw object.contended();
  }

  @Override
  public Optional<FenceState> findState() {
    return object.find(Part.HEADER, object.start()).map(Version::state);
  }

  @Override
  public void claim(Claim claim) {
    WriterIdentity claimant = WriterIdentity.of(claim);
    FenceState claimed = state(claim.space(), claim.token().value(), claim.grant().toString());
    // The claim's own time ends first: it is renewed with the lease, up to about one TTL (S-4).
    Duration atMost = object.timeout().plus(claim.remaining().get().multipliedBy(2));
    S3Operation operation = object.start(atMost, claimant, "the fence was not claimed");
    try {
      object.verifyServer(operation);
      var _ =
          object.change(
              Part.ALL,
              operation,
              current ->
                  current.state().mustRaise(claim)
                      ? Optional.of(S3FenceObject.document(claimed, current.document().content()))
                      : Optional.empty());
    } catch (UnavailableException | OutcomeUnknownException | LeadershipLostException e) {
      throw object.cost().explain(operation, e);
    }
  }

  @Override
  public long move(TokenSpace to, OptionalLong floor, Duration atMost) {
    Names.require("cluster id", to.cluster());
    Version before =
        object.change(
            Part.ALL,
            new S3Operation(scope(), atMost),
            current -> {
              if (floor.isPresent() && current.state().isMovedTo(to, floor.getAsLong())) {
                return Optional.empty();
              }
              FenceState moved = state(to, current.state().floorForMove(floor), "");
              return Optional.of(S3FenceObject.document(moved, current.document().content()));
            });
    return floor.orElseGet(() -> before.state().floorForMove(floor));
  }

  private FenceState state(TokenSpace space, long token, String grant) {
    return new FenceState(scope(), space, token, grant, Optional.empty());
  }

  /** Checks that the fence exists and that the server enforces conditions, and loads the SDK. */
  @Override
  public void rehearse() {
    var _ = object.require(Part.HEADER, object.start());
    // A waiting candidate repeats this, and a probe that was denied would be repeated with it.
    if (!probed) {
      object.verifyServer(object.start());
      probed = true;
    }
  }

  @Override
  public void close() {
    object.close();
  }
}
