package dev.incumbent.kit.store;

import dev.incumbent.client.store.StoredClusterId;
import dev.incumbent.codec.Bytes;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.OutcomeUnknownException;
import dev.incumbent.error.StoreDeniedException;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.kit.store.RecordServer.Request;
import dev.incumbent.spi.Secrets;
import dev.incumbent.store.LeaseStore;
import dev.incumbent.store.LivenessLocks;
import dev.incumbent.store.Sighting;
import dev.incumbent.store.StoreCapabilities;
import dev.incumbent.store.StoredRecord;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A client of a {@link RecordServer}, correct unless it is given a defect. */
class RecordClient implements LeaseStore, LivenessLocks {
  private static final int SHORT_BODY = 1_000;
  private static final Duration CACHED = Duration.ofMillis(200);

  /** The last read of a record, which only defects use. */
  private record CachedRead(Sighting sighting, long revision, long readNanos) {
    CachedRead with(StoredRecord next) {
      Sighting own = new Sighting(Optional.of(next), sighting.server());
      return new CachedRead(own, revision, System.nanoTime());
    }

    boolean isFresh() {
      return System.nanoTime() - readNanos < CACHED.toNanos();
    }
  }

  /** Parses a response. */
  private interface ResponseReader<T> {
    T read(DataInputStream in) throws IOException;
  }

  private final StoreDefect defect;
  private volatile boolean createsId = true;
  private final RecordConnections connections;
  private final Map<ElectionName, CachedRead> cache = new ConcurrentHashMap<>();
  private final Set<ElectionName> existed = ConcurrentHashMap.newKeySet();
  private final CompletableFuture<Void> lockRequest = new CompletableFuture<>();
  private volatile Runnable resubscribed = () -> {};
  private volatile long newest;
  private volatile boolean stuck;
  private volatile boolean staysIdle;
  private volatile boolean closed;

  RecordClient(int port, Duration callTimeout, StoreDefect defect) {
    this(port, callTimeout, defect, Map.of());
  }

  RecordClient(
      int port, Duration callTimeout, StoreDefect defect, Map<String, String> environment) {
    this.defect = defect;
    Duration timeout =
        switch (defect) {
          case NEVER_TIMES_OUT -> Duration.ZERO;
          case NEEDS_FAST_ANSWERS -> callTimeout.dividedBy(8);
          // The false success must be returned before the call times out, even on a busy machine.
          case TREATS_A_TIMEOUT_AS_SUCCESS -> callTimeout.dividedBy(2);
          default -> callTimeout.multipliedBy(3).dividedBy(4);
        };
    Optional<String> first = Secrets.fromEnvironment("PASSWORD", environment);
    Supplier<Optional<String>> password =
        switch (defect) {
          case READS_ITS_PASSWORD_ONCE -> () -> first;
          case NEEDS_ITS_PASSWORD_FILE -> () -> Secrets.fromEnvironment("PASSWORD", environment);
          default -> Secrets.reloading("PASSWORD", environment);
        };
    this.connections = new RecordConnections(port, timeout, password);
    if (defect == StoreDefect.CONNECTS_WHEN_IT_IS_OPENED) {
      String _ = clusterId();
    }
  }

  @Override
  public StoreCapabilities capabilities() {
    return new StoreCapabilities(true, Duration.ofMillis(100), Duration.ofMillis(500));
  }

  @Override
  public boolean disableSetup() {
    createsId = defect == StoreDefect.ALWAYS_CREATES_AN_ID;
    return true;
  }

  @Override
  public String clusterId() {
    if (defect == StoreDefect.CREATES_AN_ID_FOR_EACH_CLIENT) {
      return UUID.randomUUID().toString();
    }
    String id =
        call(false, message -> message.request(Request.ID).flag(createsId), in -> in.readUTF());
    if (id.isEmpty()) {
      throw StoredClusterId.missing();
    }
    return id;
  }

  @Override
  public Optional<StoredRecord> read(ElectionName election) {
    return sight(election).stored();
  }

  @Override
  public Sighting sight(ElectionName election) {
    Optional<CachedRead> known = Optional.ofNullable(cache.get(election));
    if (defect == StoreDefect.READS_FROM_A_CACHE && known.filter(CachedRead::isFresh).isPresent()) {
      return known.get().sighting();
    }
    try {
      return readAndCache(election).sighting();
    } catch (UnavailableException e) {
      if (known.isPresent() && isTreatedAsSuccess(e)) {
        return known.get().sighting();
      }
      throw e;
    }
  }

  /** Reads the record from the server, and caches it. */
  private CachedRead readAndCache(ElectionName election) {
    CachedRead read =
        call(
            false,
            message -> message.request(Request.READ).text(stored(election)),
            this::cachedRead);
    cache.put(election, read);
    if (read.sighting().stored().isPresent()) {
      existed.add(election);
    }
    return read;
  }

  private CachedRead cachedRead(DataInputStream in) throws IOException {
    String server = in.readUTF();
    long written = in.readLong();
    long revision = in.readLong();
    Optional<StoredRecord> found =
        in.readBoolean() ? Optional.of(shown(RecordMessage.record(in))) : Optional.empty();
    if (found.filter(it -> it.version() == 0).isPresent()) {
      found =
          switch (defect) {
            case TREATS_DAMAGE_AS_ABSENCE -> Optional.empty();
            case TREATS_DAMAGE_AS_AN_OUTAGE -> throw new IOException("the entry is not a record");
            default -> throw new StoreDeniedException("the entry is not a record");
          };
    }
    if (defect == StoreDefect.REFUSES_OLDER_REVISIONS && written < newest) {
      throw new IOException("revision " + written + " is older than " + newest);
    }
    newest = written;
    return new CachedRead(new Sighting(found, Optional.of(server)), revision, System.nanoTime());
  }

  private StoredRecord shown(StoredRecord record) {
    return defect == StoreDefect.KEEPS_VERSIONS_AS_DOUBLES
        ? new StoredRecord(
            (long) (double) record.version(), record.token(), record.holder(), record.body())
        : record;
  }

  @Override
  public boolean compareAndSet(ElectionName election, long ifVersion, StoredRecord next) {
    return compareAndSet(election, ifVersion, next, Optional.empty());
  }

  @Override
  public boolean compareAndSet(
      ElectionName election, long ifVersion, StoredRecord next, Optional<String> server) {
    String serverName = defect == StoreDefect.WRITES_AT_ANY_SERVER ? "" : server.orElse("");
    Optional<CachedRead> known = Optional.ofNullable(cache.remove(election));
    try {
      return switch (defect) {
        case IGNORES_THE_VERSION -> set(Request.PUT, serverName, election, 0, next);
        case OVERWRITES_ON_INSERT ->
            set(ifVersion == 0 ? Request.PUT : Request.SET, serverName, election, ifVersion, next);
        case CHECKS_BEFORE_IT_WRITES ->
            version(readAndCache(election)) == ifVersion
                && set(Request.PUT, serverName, election, 0, next);
        case COMPARES_REVISIONS_ONLY -> {
          CachedRead last =
              known.filter(it -> version(it) == ifVersion).orElseGet(() -> readAndCache(election));
          yield version(last) == ifVersion && setAtRevision(last, serverName, election, next);
        }
        case KEEPS_VERSIONS_AS_DOUBLES -> {
          CachedRead last = readAndCache(election);
          yield version(last) == (long) (double) ifVersion
              && setAtRevision(last, serverName, election, next);
        }
        // These defects return their last write, even if the connection fails before a read.
        case READS_FROM_A_CACHE, TREATS_A_TIMEOUT_AS_SUCCESS, TREATS_A_RESET_AS_SUCCESS -> {
          boolean set = set(Request.SET, serverName, election, ifVersion, next);
          if (set) {
            known.ifPresent(it -> cache.put(election, it.with(next)));
          }
          yield set;
        }
        case TRUNCATES_LONG_BODIES ->
            set(Request.SET, serverName, election, ifVersion, truncated(next));
        case NEVER_RECREATES_A_RECORD ->
            (ifVersion != 0 || !existed.contains(election))
                && set(Request.SET, serverName, election, ifVersion, next);
        default -> set(Request.SET, serverName, election, ifVersion, next);
      };
    } catch (IncumbentException e) {
      if (isTreatedAsSuccess(e)) {
        known.ifPresent(it -> cache.put(election, it.with(next)));
        return true;
      }
      known.ifPresent(it -> cache.put(election, it));
      if (defect == StoreDefect.TREATS_A_LOST_REPLY_AS_A_CONFLICT) {
        return false;
      }
      throw e;
    }
  }

  private boolean setAtRevision(
      CachedRead last, String server, ElectionName election, StoredRecord next) {
    return set(Request.SET_AT_REVISION, server, election, last.revision(), next);
  }

  private static long version(CachedRead cachedRead) {
    return cachedRead.sighting().stored().map(StoredRecord::version).orElse(0L);
  }

  private static StoredRecord truncated(StoredRecord record) {
    byte[] body = record.body().toArray();
    Bytes shorter = Bytes.copyOf(Arrays.copyOf(body, Math.min(body.length, SHORT_BODY)));
    return new StoredRecord(record.version(), record.token(), record.holder(), shorter);
  }

  private boolean set(
      Request request, String server, ElectionName election, long condition, StoredRecord next) {
    return call(
        true,
        message ->
            message
                .request(request)
                .text(server)
                .text(stored(election))
                .number(condition)
                .record(next),
        DataInputStream::readBoolean);
  }

  private boolean isTreatedAsSuccess(IncumbentException e) {
    boolean timedOut = e.getCause() instanceof SocketTimeoutException;
    return timedOut
        ? defect == StoreDefect.TREATS_A_TIMEOUT_AS_SUCCESS
        : defect == StoreDefect.TREATS_A_RESET_AS_SUCCESS;
  }

  private String stored(ElectionName election) {
    return defect == StoreDefect.IGNORES_THE_CASE
        ? election.value().toLowerCase(Locale.ROOT)
        : election.value();
  }

  @Override
  public List<ElectionName> list(String prefix, String after, int limit) {
    String from = defect == StoreDefect.IGNORES_THE_PAGE_CURSOR ? "" : after;
    String like =
        defect == StoreDefect.TREATS_A_PREFIX_AS_A_PATTERN
            ? prefix.replaceFirst("%.*", "")
            : prefix;
    return call(
        false,
        message -> message.request(Request.LIST).text(like).text(from).number(limit),
        in -> {
          List<ElectionName> names = new ArrayList<>();
          for (long left = in.readLong(); left > 0; left--) {
            names.add(new ElectionName(in.readUTF()));
          }
          return names;
        });
  }

  @Override
  public boolean listsHeld() {
    return defect == StoreDefect.LISTS_VACANT_AS_HELD;
  }

  @Override
  public List<ElectionName> listHeld(String prefix, String after, int limit, boolean locksOnly) {
    return list(prefix, after, limit);
  }

  @Override
  public boolean onResubscribe(Runnable listener) {
    if (defect != StoreDefect.RESUBSCRIBES_SILENTLY) {
      resubscribed = listener;
    }
    return true;
  }

  @Override
  public OptionalInt sharesRenewalsFrom() {
    return OptionalInt.of(8);
  }

  @Override
  public void onChange(Consumer<ElectionName> changed) {
    connections.watch(changed, resubscribed, defect == StoreDefect.REPORTS_ONE_CHANGE_ONLY);
  }

  @Override
  public Optional<LivenessLocks> livenessLocks() {
    return Optional.of(this);
  }

  @Override
  public void onOwnLock(Owner owner) {
    Runnable lost =
        () -> {
          if (defect != StoreDefect.IGNORES_A_LOST_LOCK && !staysIdle) {
            owner.lost();
          }
        };
    long key = ThreadLocalRandom.current().nextLong();
    var _ = lockRequest.thenRun(() -> connections.hold(key, () -> owner.acquired(key), lost));
  }

  @Override
  public void requestOwnLock() {
    lockRequest.complete(null);
  }

  @Override
  public void setIdle(boolean isIdle) {
    staysIdle |= isIdle && defect == StoreDefect.STAYS_IDLE;
  }

  @Override
  public Probe probe(Set<Long> keys) {
    Set<Long> held = new HashSet<>();
    for (long key : keys) {
      if (call(
          false,
          message -> message.request(Request.IS_LOCKED).number(key),
          in -> in.readBoolean())) {
        held.add(key);
      }
    }
    return new Probe("", defect == StoreDefect.REPORTS_EVERY_LOCK_AS_FREE ? Set.of() : held);
  }

  private <T> T call(
      boolean writes, RecordConnections.RequestWriter request, ResponseReader<T> response) {
    if (stuck) {
      throw new UnavailableException(Failure.of(FailureCode.UNAVAILABLE, "stuck"));
    }
    boolean sent = false;
    try (RecordConnections.Borrowed borrowed = connections.borrow()) {
      sent = true;
      T read = response.read(borrowed.send(request));
      borrowed.markReusable();
      return read;
    } catch (IOException e) {
      stuck = stuck || isStuckAfter(e);
      if (writes && sent) {
        throw new OutcomeUnknownException(
            Failure.of(FailureCode.OUTCOME_UNKNOWN, "no response: " + e), e);
      }
      throw new UnavailableException(Failure.of(FailureCode.UNAVAILABLE, "unreachable: " + e), e);
    }
  }

  private boolean isStuckAfter(IOException e) {
    return switch (defect) {
      case NEVER_CONNECTS_AGAIN -> true;
      case IS_STUCK_AFTER_A_TIMEOUT -> e instanceof SocketTimeoutException;
      case IS_STUCK_AFTER_A_RESET -> !(e instanceof SocketTimeoutException);
      default -> false;
    };
  }

  @Override
  public void close() {
    if (closed && defect == StoreDefect.CLOSES_ONCE) {
      throw new IllegalStateException("closed already");
    }
    closed = true;
    if (defect != StoreDefect.LEAVES_CONNECTIONS_OPEN) {
      connections.close();
    }
  }
}
