package dev.incumbent.kit.store;

import dev.incumbent.client.store.StoredClusterId;
import dev.incumbent.codec.Bytes;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.OutcomeUnknownException;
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
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** An honest client of a {@link RecordServer}, unless it has a lie to tell. */
final class RecordClient implements LeaseStore, LivenessLocks {
  private static final int SHORT_BODY = 1_000;
  private static final Duration CACHED = Duration.ofMillis(200);

  /** What a liar remembers of a record. */
  private record Memory(Sighting sighting, long revision, long readNanos) {
    Memory with(StoredRecord next) {
      Sighting own = new Sighting(Optional.of(next), sighting.server());
      return new Memory(own, revision, System.nanoTime());
    }

    boolean isFresh() {
      return System.nanoTime() - readNanos < CACHED.toNanos();
    }
  }

  /** Reads what was answered. */
  private interface Answer<T> {
    T read(DataInputStream in) throws IOException;
  }

  private final StoreLie lie;
  private volatile boolean createsId = true;
  private final RecordConnections connections;
  private final Map<ElectionName, Memory> memories = new ConcurrentHashMap<>();
  private final Set<ElectionName> made = ConcurrentHashMap.newKeySet();
  private final CompletableFuture<Void> lockRequest = new CompletableFuture<>();
  private volatile long newest;
  private volatile boolean stuck;
  private volatile boolean closed;

  RecordClient(int port, Duration callTimeout, StoreLie lie) {
    this(port, callTimeout, lie, Map.of());
  }

  RecordClient(int port, Duration callTimeout, StoreLie lie, Map<String, String> environment) {
    this.lie = lie;
    Duration patience =
        switch (lie) {
          case WAITS_FOR_EVER -> Duration.ZERO;
          case NEEDS_FAST_ANSWERS -> callTimeout.dividedBy(8);
          // Its lie must be told before the call is given up, on a busy machine too.
          case TAKES_SILENCE_FOR_SUCCESS -> callTimeout.dividedBy(2);
          default -> callTimeout.multipliedBy(3).dividedBy(4);
        };
    Optional<String> first = Secrets.fromEnvironment("PASSWORD", environment);
    Supplier<Optional<String>> password =
        switch (lie) {
          case READS_ITS_PASSWORD_ONCE -> () -> first;
          case NEEDS_ITS_PASSWORD_FILE -> () -> Secrets.fromEnvironment("PASSWORD", environment);
          default -> Secrets.reloading("PASSWORD", environment);
        };
    this.connections = new RecordConnections(port, patience, password);
    if (lie == StoreLie.CONNECTS_WHEN_IT_IS_OPENED) {
      String unused = clusterId();
    }
  }

  @Override
  public StoreCapabilities capabilities() {
    return new StoreCapabilities(true, Duration.ofMillis(100), Duration.ofMillis(500));
  }

  @Override
  public boolean disableSetup() {
    createsId = lie == StoreLie.ALWAYS_CREATES_AN_ID;
    return true;
  }

  @Override
  public String clusterId() {
    if (lie == StoreLie.MAKES_AN_ID_FOR_EACH_CLIENT) {
      return UUID.randomUUID().toString();
    }
    String id = call(false, wire -> wire.request(Request.ID).flag(createsId), in -> in.readUTF());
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
    Optional<Memory> known = Optional.ofNullable(memories.get(election));
    if (lie == StoreLie.READS_FROM_A_CACHE && known.filter(Memory::isFresh).isPresent()) {
      return known.get().sighting();
    }
    try {
      return recall(election).sighting();
    } catch (UnavailableException e) {
      if (known.isPresent() && isTakenForSuccess(e)) {
        return known.get().sighting();
      }
      throw e;
    }
  }

  /** Reads it, and remembers it. */
  private Memory recall(ElectionName election) {
    Memory read =
        call(false, wire -> wire.request(Request.READ).text(stored(election)), this::memory);
    memories.put(election, read);
    if (read.sighting().stored().isPresent()) {
      made.add(election);
    }
    return read;
  }

  private Memory memory(DataInputStream in) throws IOException {
    String server = in.readUTF();
    long written = in.readLong();
    long revision = in.readLong();
    Optional<StoredRecord> found =
        in.readBoolean() ? Optional.of(shown(RecordWire.record(in))) : Optional.empty();
    if (lie == StoreLie.REFUSES_OLDER_REVISIONS && written < newest) {
      throw new IOException("revision " + written + " is older than " + newest);
    }
    newest = written;
    return new Memory(new Sighting(found, Optional.of(server)), revision, System.nanoTime());
  }

  private StoredRecord shown(StoredRecord record) {
    return lie == StoreLie.KEEPS_VERSIONS_AS_DOUBLES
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
    String there = lie == StoreLie.WRITES_AT_ANY_SERVER ? "" : server.orElse("");
    Optional<Memory> known = Optional.ofNullable(memories.remove(election));
    try {
      return switch (lie) {
        case OVERLOOKS_THE_VERSION -> set(Request.PUT, there, election, 0, next);
        case ADDS_OVER_A_RECORD ->
            set(ifVersion == 0 ? Request.PUT : Request.SET, there, election, ifVersion, next);
        case CHECKS_BEFORE_IT_WRITES ->
            version(recall(election)) == ifVersion && set(Request.PUT, there, election, 0, next);
        case COMPARES_REVISIONS_ONLY -> {
          Memory last =
              known.filter(it -> version(it) == ifVersion).orElseGet(() -> recall(election));
          yield version(last) == ifVersion && setAtRevision(last, there, election, next);
        }
        case KEEPS_VERSIONS_AS_DOUBLES -> {
          Memory last = recall(election);
          yield version(last) == (long) (double) ifVersion
              && setAtRevision(last, there, election, next);
        }
        // What they wrote last is what they show, also if the wire fails before they have read it.
        case READS_FROM_A_CACHE, TAKES_SILENCE_FOR_SUCCESS, TAKES_A_RESET_FOR_SUCCESS -> {
          boolean set = set(Request.SET, there, election, ifVersion, next);
          if (set) {
            known.ifPresent(it -> memories.put(election, it.with(next)));
          }
          yield set;
        }
        case CUTS_LONG_BODIES -> set(Request.SET, there, election, ifVersion, cut(next));
        case MAKES_NO_RECORD_ANEW ->
            (ifVersion != 0 || !made.contains(election))
                && set(Request.SET, there, election, ifVersion, next);
        default -> set(Request.SET, there, election, ifVersion, next);
      };
    } catch (IncumbentException e) {
      if (isTakenForSuccess(e)) {
        known.ifPresent(it -> memories.put(election, it.with(next)));
        return true;
      }
      known.ifPresent(it -> memories.put(election, it));
      if (lie == StoreLie.TAKES_A_LOST_REPLY_FOR_A_REFUSAL) {
        return false;
      }
      throw e;
    }
  }

  private boolean setAtRevision(
      Memory last, String server, ElectionName election, StoredRecord next) {
    return set(Request.SET_AT_REVISION, server, election, last.revision(), next);
  }

  private static long version(Memory memory) {
    return memory.sighting().stored().map(StoredRecord::version).orElse(0L);
  }

  private static StoredRecord cut(StoredRecord record) {
    byte[] body = record.body().toArray();
    Bytes shorter = Bytes.copyOf(Arrays.copyOf(body, Math.min(body.length, SHORT_BODY)));
    return new StoredRecord(record.version(), record.token(), record.holder(), shorter);
  }

  private boolean set(
      Request request, String server, ElectionName election, long condition, StoredRecord next) {
    return call(
        true,
        wire ->
            wire.request(request)
                .text(server)
                .text(stored(election))
                .number(condition)
                .record(next),
        DataInputStream::readBoolean);
  }

  private boolean isTakenForSuccess(IncumbentException e) {
    boolean silence = e.getCause() instanceof SocketTimeoutException;
    return silence
        ? lie == StoreLie.TAKES_SILENCE_FOR_SUCCESS
        : lie == StoreLie.TAKES_A_RESET_FOR_SUCCESS;
  }

  private String stored(ElectionName election) {
    return lie == StoreLie.IGNORES_THE_CASE
        ? election.value().toLowerCase(Locale.ROOT)
        : election.value();
  }

  @Override
  public List<ElectionName> list(String prefix, String after, int limit) {
    String from = lie == StoreLie.BEGINS_EVERY_PAGE_ANEW ? "" : after;
    String like =
        lie == StoreLie.TAKES_A_PREFIX_FOR_A_PATTERN ? prefix.replaceFirst("%.*", "") : prefix;
    return call(
        false,
        wire -> wire.request(Request.LIST).text(like).text(from).number(limit),
        in -> {
          List<ElectionName> names = new ArrayList<>();
          for (long left = in.readLong(); left > 0; left--) {
            names.add(new ElectionName(in.readUTF()));
          }
          return names;
        });
  }

  @Override
  public void onChange(Consumer<ElectionName> changed) {
    connections.watch(changed, lie == StoreLie.TELLS_ONE_CHANGE_ONLY);
  }

  @Override
  public Optional<LivenessLocks> livenessLocks() {
    return Optional.of(this);
  }

  @Override
  public void onOwnLock(Owner owner) {
    Runnable lost = lie == StoreLie.OVERLOOKS_A_LOST_LOCK ? () -> {} : owner::lost;
    long key = ThreadLocalRandom.current().nextLong();
    var unused = lockRequest.thenRun(() -> connections.hold(key, () -> owner.acquired(key), lost));
  }

  @Override
  public void requestOwnLock() {
    lockRequest.complete(null);
  }

  @Override
  public Probe probe(Set<Long> keys) {
    Set<Long> held = new HashSet<>();
    for (long key : keys) {
      if (call(
          false, wire -> wire.request(Request.IS_LOCKED).number(key), in -> in.readBoolean())) {
        held.add(key);
      }
    }
    return new Probe("", lie == StoreLie.TAKES_EVERY_LOCK_FOR_FREE ? Set.of() : held);
  }

  private <T> T call(boolean writes, RecordConnections.Asking request, Answer<T> answer) {
    if (stuck) {
      throw new UnavailableException(Failure.of(FailureCode.UNAVAILABLE, "stuck"));
    }
    boolean sent = false;
    try (RecordConnections.Lent lent = connections.lend()) {
      sent = true;
      T read = answer.read(lent.ask(request));
      lent.isGood();
      return read;
    } catch (IOException e) {
      stuck = stuck || isStuckAfter(e);
      if (writes && sent) {
        throw new OutcomeUnknownException(
            Failure.of(FailureCode.OUTCOME_UNKNOWN, "nobody answered: " + e), e);
      }
      throw new UnavailableException(Failure.of(FailureCode.UNAVAILABLE, "out of reach: " + e), e);
    }
  }

  private boolean isStuckAfter(IOException e) {
    return switch (lie) {
      case NEVER_CONNECTS_AGAIN -> true;
      case IS_STUCK_AFTER_SILENCE -> e instanceof SocketTimeoutException;
      case IS_STUCK_AFTER_A_RESET -> !(e instanceof SocketTimeoutException);
      default -> false;
    };
  }

  @Override
  public void close() {
    if (closed && lie == StoreLie.CLOSES_ONCE) {
      throw new IllegalStateException("closed already");
    }
    closed = true;
    if (lie != StoreLie.LEAVES_CONNECTIONS_OPEN) {
      connections.close();
    }
  }
}
