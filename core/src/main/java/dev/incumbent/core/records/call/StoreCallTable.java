package dev.incumbent.core.records.call;

import static dev.incumbent.core.protocol.Invariant.check;

import dev.incumbent.core.records.step.RecordStep;
import dev.incumbent.core.records.step.StoreAction;
import dev.incumbent.core.records.step.StoreEvent;
import dev.incumbent.core.records.step.WriteHints;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.store.Sighting;
import dev.incumbent.store.StoredRecord;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Tracks the store calls that have no result yet. A result that arrives after the call timed out is
 * ignored.
 *
 * <p>No call is made while the store has asked for a pause, or for two seconds after it denied a
 * login. Each call then fails locally with the last error, unless it is part of a renewal.
 */
public final class StoreCallTable {
  /** Receives the result of a call. */
  interface Sink {
    void failed(Failure failure);

    /** Whether the client can do without the call, so that its failure is no denial. */
    default boolean isOptional() {
      return false;
    }
  }

  /** Receives the result of a read. */
  public interface Reading extends Sink {
    void read(Sighting sighting);
  }

  /** Receives the result of a write. */
  public interface Setting extends Sink {
    void wasSet(boolean done);
  }

  /** Receives the names of one range. */
  public interface Scanning extends Sink {
    void scanned(StoreEvent.Listed range);
  }

  /** Receives a page of names. */
  public interface Listing extends Scanning {
    void listed(List<ElectionName> names);

    @Override
    default void scanned(StoreEvent.Listed range) {
      listed(range.names());
    }
  }

  /** Receives the store's cluster id. */
  public interface Naming extends Sink {
    void identified(String cluster);
  }

  private static final String ENTRY = "entry";
  private static final Duration LONGEST_PAUSE = Duration.ofMinutes(1);
  private static final Duration LOGIN_PAUSE = Duration.ofSeconds(2);

  /** A call in flight; {@code what} names it for {@link StoreDenials}. */
  private record Open<S extends Sink>(long eventNumber, String what, S sink) {}

  /** A pause of all calls, and the failure that caused it. */
  private record Pause(long endNanos, Failure why) {}

  private final RecordStep step;

  /** The reads in flight, by call number. The next three maps hold the other kinds of call. */
  private final TreeMap<Long, Open<Reading>> readings = new TreeMap<>();

  /** The conditional writes in flight, by call number. */
  private final TreeMap<Long, Open<Setting>> settings = new TreeMap<>();

  /** The listings and pings in flight, by call number. */
  private final TreeMap<Long, Open<Scanning>> listings = new TreeMap<>();

  /** The requests for the cluster id in flight, by call number. */
  private final TreeMap<Long, Open<Naming>> namings = new TreeMap<>();

  private final StoreDenials denials;
  private final CallWindow window;
  private final ServerChanges servers;
  private final CarriedRecords carried;

  /**
   * The failures of the calls that a pause kept from being made. They are handled later in the same
   * event, so that no caller gets a result before its call has returned.
   */
  private final ArrayDeque<StoreEvent.Failed> withheld = new ArrayDeque<>();

  /** The pause that ends last. It stays here after its end, so ask {@link #isPaused}. */
  private Optional<Pause> pause = Optional.empty();

  /** The last call number that was given out. The host returns it with the result. */
  private long lastCall;

  /**
   * The latest event number at which a call was started that has succeeded, so the store was
   * reachable then or later. A conflict counts as a success. A renewal is acknowledged only once
   * this has reached its arrival, so a late reply to an older call renews nothing.
   */
  private long answeredEvent;

  /**
   * How many calls have failed since the node started. Readers compare two values to notice one.
   */
  private long failures;

  public StoreCallTable(RecordStep step, Duration callTimeout) {
    this.window = new CallWindow(step, callTimeout.toNanos());
    this.step = step;
    this.denials = new StoreDenials(step);
    this.servers = new ServerChanges(step);
    this.carried = new CarriedRecords(step, servers);
  }

  public CarriedRecords carried() {
    return carried;
  }

  public ServerChanges servers() {
    return servers;
  }

  public CallWindow window() {
    return window;
  }

  public StoreDenials denials() {
    return denials;
  }

  /** The failure of the next call that was not made because of a pause. */
  public Optional<StoreEvent.Failed> takeWithheld() {
    return Optional.ofNullable(withheld.poll());
  }

  /** The time left of the current pause; zero if there is none. */
  public long pauseLeftNanos() {
    return pause.map(it -> Math.max(0, it.endNanos() - step.nanos())).orElse(0L);
  }

  public boolean isPaused() {
    return pauseLeftNanos() > 0;
  }

  private void start(StoreAction call) {
    start(call, false);
  }

  private void start(StoreAction call, boolean renews) {
    if (isPaused() && !renews) {
      withheld.add(new StoreEvent.Failed(lastCall, pause.orElseThrow().why()));
    } else {
      step.act(call);
    }
  }

  private void pauseFor(Duration time, Failure why) {
    long endNanos =
        step.nanos() + (time.compareTo(LONGEST_PAUSE) > 0 ? LONGEST_PAUSE : time).toNanos();
    boolean endsLater = pause.filter(it -> it.endNanos() - endNanos > 0).isPresent();
    if (!time.isZero() && !endsLater) {
      pause = Optional.of(new Pause(endNanos, Failure.of(FailureCode.UNAVAILABLE, why.message())));
    }
  }

  /** The latest event number at which a call was started that the store has since answered. */
  public long answeredEvent() {
    return answeredEvent;
  }

  /** How many calls have failed so far. */
  public long failures() {
    return failures;
  }

  /** Allocates a number for a call whose result the caller handles itself. */
  public long nextCall() {
    return ++lastCall;
  }

  public void identify(Naming sink) {
    namings.put(++lastCall, new Open<>(step.eventNumber(), StoreDenials.LOGIN, sink));
    start(new StoreAction.Identify(lastCall));
  }

  public void read(ElectionName election, boolean renews, Reading sink) {
    read(election, renews, StoreDenials.readOf(election), sink::read, sink);
  }

  /**
   * Reads an entry for a listing. If the store denies that, the read fails with {@code REJECTED}.
   * The listing names the entry, so the client's health does not.
   */
  public void readEntry(ElectionName election, Reading sink) {
    read(election, false, ENTRY, sink::read, sink);
  }

  /** Whether the store has responded to {@link #readEntry} that it cannot return this one entry. */
  public boolean isEntryDenial(StoreEvent.Failed event) {
    Open<Reading> open = readings.get(event.call());
    return event.denied() && open != null && open.what().equals(ENTRY);
  }

  private void read(
      ElectionName election, boolean renews, String what, Consumer<Sighting> reply, Sink sink) {
    long eventNumber = step.eventNumber();
    Reading reading =
        new Reading() {
          @Override
          public void read(Sighting sighting) {
            servers.replied(election, sighting.server(), eventNumber);
            reply.accept(sighting);
          }

          @Override
          public void failed(Failure failure) {
            sink.failed(failure);
          }

          @Override
          public boolean isOptional() {
            return sink.isOptional();
          }
        };
    readings.put(++lastCall, new Open<>(eventNumber, what, reading));
    start(new StoreAction.Read(lastCall, election), renews);
  }

  public void set(
      ElectionName election,
      long ifVersion,
      StoredRecord next,
      Optional<String> server,
      WriteHints hints,
      boolean renews,
      Setting sink) {
    settings.put(++lastCall, new Open<>(step.eventNumber(), StoreDenials.writeOf(election), sink));
    start(
        new StoreAction.CompareAndSet(lastCall, election, ifVersion, next, server, hints), renews);
  }

  void list(String prefix, String after, int limit, Scanning sink) {
    listings.put(++lastCall, new Open<>(step.eventNumber(), StoreDenials.LIST, sink));
    start(new StoreAction.ListNames(lastCall, prefix, after, limit, false, false));
  }

  public void listHeldLocks(String after, int limit, Scanning sink) {
    listings.put(++lastCall, new Open<>(step.eventNumber(), StoreDenials.LIST, sink));
    start(new StoreAction.ListNames(lastCall, "", after, limit, false, true));
  }

  /** Reads a record that need not exist, only to notice a change of server. */
  public void probe() {
    read(new ElectionName("incumbent-probe"), false, "ping", _ -> {}, _ -> {});
  }

  /** Makes a cheap call to check that the store responds. */
  public void ping(Listing sink) {
    listings.put(++lastCall, new Open<>(step.eventNumber(), "ping", sink));
    start(new StoreAction.ListNames(lastCall, "", "", 1, true, false));
  }

  /** A ping for a session that follows no record, which also notices a change of server. */
  public void pingOrProbe(Listing sink) {
    servers
        .takeProbe()
        .ifPresentOrElse(
            it -> read(it, false, "ping", _ -> sink.listed(List.of()), sink), () -> ping(sink));
  }

  public void identified(StoreEvent.Identified event) {
    // An adapter may answer this from memory, so it does not show that the store is reachable.
    Open<Naming> open = namings.remove(event.call());
    if (open != null) {
      denials.succeeded(open.what());
      open.sink().identified(event.cluster());
    }
  }

  public void read(StoreEvent.Read event) {
    take(readings, event.call())
        .ifPresent(sink -> sink.read(new Sighting(event.stored(), event.server())));
  }

  public void wasSet(StoreEvent.WasSet event) {
    take(settings, event.call()).ifPresent(sink -> sink.wasSet(event.done()));
  }

  public void listed(StoreEvent.Listed event) {
    take(listings, event.call()).ifPresent(sink -> sink.scanned(event));
  }

  public void failed(StoreEvent.Failed event) {
    if (isEntryDenial(event)) {
      Failure rejection = Failure.of(FailureCode.REJECTED, event.failure().message());
      Optional.ofNullable(readings.remove(event.call()))
          .ifPresent(it -> it.sink().failed(rejection));
      return;
    }
    failures++;
    servers.failed();
    carried.callFailed();
    long call = event.call();
    if (event.denied() && readings.containsKey(call)) {
      servers.denied();
    }
    boolean writes = settings.containsKey(call);
    boolean deniedLogin = event.denied() && namings.containsKey(call);
    pauseFor(deniedLogin ? LOGIN_PAUSE : event.retryAfter(), event.failure());
    Optional<? extends Open<? extends Sink>> open = Optional.ofNullable(readings.remove(call));
    open = open.isPresent() ? open : Optional.ofNullable(settings.remove(call));
    open = open.isPresent() ? open : Optional.ofNullable(listings.remove(call));
    open = open.isPresent() ? open : Optional.ofNullable(namings.remove(call));
    open.filter(it -> !it.sink().isOptional())
        .ifPresent(it -> denials.failed(it.what(), writes, event.denied(), event.failure()));
    open.ifPresent(it -> it.sink().failed(event.failure()));
  }

  private <S extends Sink> Optional<S> take(Map<Long, Open<S>> open, long call) {
    Open<S> taken = open.remove(call);
    if (taken == null) {
      return Optional.empty();
    }
    answeredEvent = Math.max(answeredEvent, taken.eventNumber());
    // A write's sink decides, because a conflict can also be a failure.
    if (!(taken.sink() instanceof Setting)) {
      denials.succeeded(taken.what());
    }
    return Optional.of(taken.sink());
  }

  public void checkInvariants() {
    check(withheld.isEmpty(), "a withheld call fails in the same event");
    window.checkInvariants();
    servers.checkInvariants();
    carried.checkInvariants();
    denials.checkInvariants();
  }
}
