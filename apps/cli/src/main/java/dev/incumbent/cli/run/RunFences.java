package dev.incumbent.cli.run;

import dev.incumbent.agent.AgentFences;
import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.cli.fence.FenceLocation;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.ContentFence;
import dev.incumbent.fencing.Fence;
import dev.incumbent.fencing.FenceState;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.fencing.ManagedFence;
import dev.incumbent.fencing.internal.ForwardingFence;
import dev.incumbent.fencing.internal.RefusedLogin;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The fences of {@code run --fence}. A candidate whose claim fails would campaign again for ever,
 * so this class tracks the failures and decides when {@code run} gives up.
 *
 * <p>Thread-safe after {@link #open}.
 *
 * <p>A claim that fails later ends {@code run} as one at the start does, except under {@code
 * --cron} without {@code --timeout}. The command does not run, and no attempt is counted.
 */
public final class RunFences implements AgentFences.Opened, AutoCloseable {
  /** Long enough for a failover of the fence's store. */
  private static final Duration DEFAULT_PATIENCE = Duration.ofSeconds(20);

  private static final long RETRY_MILLIS = 500;

  private final ElectionName election;
  private final GlobalOptions options;
  private final Duration patience;
  private final Set<String> proven;
  private final List<TrackedFence> fences = new ArrayList<>();
  private volatile Optional<Streak> streak = Optional.empty();

  /** The command's PGOPTIONS up to the grant id; empty without {@code --pgoptions}. */
  private volatile Optional<String> pgOptions = Optional.empty();

  /** The claims that have failed since the election last had a working leader. */
  private record Streak(long startNanos, Failure last, boolean isFinal) {}

  private RunFences(
      ElectionName election, GlobalOptions options, Duration patience, Set<String> proven) {
    this.proven = proven;
    this.options = options;
    this.election = election;
    this.patience = patience;
  }

  /** Opens the fences without contacting their stores. */
  public static RunFences open(List<String> uris, ElectionName election, GlobalOptions options) {
    Duration patience = options.givenTimeout().orElse(DEFAULT_PATIENCE);
    return open(uris, election, options, patience, ConcurrentHashMap.newKeySet());
  }

  /**
   * Opens the fences of one of a process's many campaigns.
   *
   * @param patience how long {@link #requireUsable} tries a store
   * @param proven the URIs that have passed a check or a claim, in a thread-safe set that the
   *     campaigns share. Their login is no mistake, so its refusal counts as an outage
   */
  public static RunFences open(
      List<String> uris,
      ElectionName election,
      GlobalOptions options,
      Duration patience,
      Set<String> proven) {
    RunFences all = new RunFences(election, options, patience, proven);
    try {
      uris.forEach(all::add);
    } catch (RuntimeException e) {
      all.close();
      throw e;
    }
    return all;
  }

  private void add(String uri) {
    TrackedFence fence = new TrackedFence(uri);
    boolean isDuplicate = has(fence.name());
    fences.add(fence);
    if (isDuplicate) {
      throw CommandFailedException.badInput(
          "two fences are named '%s': append #name=NAME to the URI of one".formatted(fence.name()));
    }
  }

  private boolean has(String name) {
    return fences.stream().anyMatch(it -> it.name().equals(name));
  }

  /** The fence of the URI at this position. */
  @Override
  public Fence opened(int index) {
    return fences.get(index).opened;
  }

  @Override
  public void applyTo(CampaignConfig.Builder campaign) {
    campaign.fencedBy(fences.toArray(new Fence[0]));
  }

  /** Implements {@code --pgoptions}. The last value of a setting wins, so ours are appended. */
  public void passGrantToLibpq(String inherited) {
    TrackedFence fence =
        fences.stream()
            .filter(it -> it.location.isPostgres())
            .findFirst()
            .orElseThrow(() ->
                CommandFailedException.badInput(
                    "--pgoptions has no fence to claim: add --fence jdbc:postgresql://…"));
    String scope = fence.opened.scope().replace("\\", "\\\\").replace(" ", "\\ ");
    pgOptions =
        Optional.of(
            (inherited + " -c incumbent.scope=" + scope + " -c incumbent.grant_id=").strip());
  }

  /** Checks each fence now, so that a standby does not find a mistake only when it is needed. */
  @Override
  public void requireUsable() throws Exception {
    requireUsable(false);
  }

  /** With {@code staysUp}, only {@code --timeout} ends the wait for a store that is down. */
  public void requireUsable(boolean staysUp) throws Exception {
    for (TrackedFence fence : fences) {
      Optional<FenceState> state = read(fence, staysUp && options.givenTimeout().isEmpty());
      if (state.isEmpty()) {
        throw rejected(
            "fence '%s' does not exist in %s. Create it once: %s"
                .formatted(
                    fence.opened.scope(),
                    fence.location,
                    fence.location.createCommand(election, options)));
      }
      ElectionName owner = state.get().space().election();
      if (!owner.composed().equals(election.composed())) {
        throw rejected(
            ("fence '%s' belongs to the election '%s'. Give each election its own fence, or run"
                    + " 'incumbent fence move'")
                .formatted(fence.opened.scope(), owner));
      }
      proven.add(fence.uri);
    }
  }

  private Optional<FenceState> read(TrackedFence fence, boolean waits) throws Exception {
    long startNanos = System.nanoTime();
    for (long warnedMinute = -1; ; ) {
      Duration waited = Duration.ofNanos(System.nanoTime() - startNanos);
      try {
        // A call that hangs is left behind, so later calls get more time instead of piling up.
        return fence.location.callWithin(
            waits ? patience.plus(waited) : patience,
            FailureCode.UNAVAILABLE,
            fence.opened::findState);
      } catch (IncumbentException e) {
        if (RefusedLogin.isCauseOf(e.failure()) && proven.contains(fence.uri)) {
          throw notRun(Failure.of(FailureCode.UNAVAILABLE, e.failure().message()));
        } else if (e.code() == FailureCode.REJECTED || (!waits && isOutOfPatience(startNanos))) {
          throw notRun(e.failure());
        } else if (waits && waited.toMinutes() > warnedMinute) {
          warnedMinute = waited.toMinutes();
          options.output().warn("waiting for the store of --fence: " + e.failure().message());
        }
        TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
      }
    }
  }

  private boolean isOutOfPatience(long startNanos) {
    return System.nanoTime() - startNanos >= patience.toNanos();
  }

  /** The failure if predecessors used fences that this process cannot claim. It names them all. */
  Optional<CommandFailedException> findLacking(Stream<String> used) {
    List<String> names = used.filter(it -> !has(it)).distinct().map(it -> "'" + it + "'").toList();
    if (names.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        rejected(
            ("a leader that did not end cleanly used fence %s. Add each with --fence, or, if"
                    + " nothing can write through it any more, retire it with 'incumbent fence"
                    + " retire'")
                .formatted(String.join(" and ", names))));
  }

  private CommandFailedException rejected(String why) {
    return CommandFailedException.of(
        Failure.of(FailureCode.REJECTED, "'" + election + "' was not run: " + why));
  }

  private CommandFailedException notRun(Failure failure) {
    String cause = failure.message().replaceFirst("\\.?\\s*\\z", ". ");
    if (failure.code() == FailureCode.REJECTED) {
      return rejected(cause + "Check the URI of --fence, its password and its privileges");
    }
    String message =
        "'%s' was not run: %sCheck the store of --fence, or allow it more time with --timeout";
    return CommandFailedException.of(
        Failure.of(FailureCode.UNAVAILABLE, message.formatted(election, cause)));
  }

  /** The latest failed claim, unless a leader has been promoted since. */
  Optional<CommandFailedException> findFailure() {
    return streak.map(it -> notRun(it.last()));
  }

  /** Like {@link #findFailure}, but only if a claim was rejected or claims have kept failing. */
  Optional<CommandFailedException> findFinalFailure() {
    return streak.filter(Streak::isFinal).map(it -> notRun(it.last()));
  }

  /** Forgets the failed claims. */
  void reset() {
    streak = Optional.empty();
  }

  private void failed(Failure failure) {
    long startNanos = streak.map(Streak::startNanos).orElseGet(System::nanoTime);
    boolean isFinal = failure.code() == FailureCode.REJECTED || isOutOfPatience(startNanos);
    streak = Optional.of(new Streak(startNanos, failure, isFinal));
  }

  /**
   * Tells {@code fence put} its fence, and libpq the grant. An empty fence hides that of an
   * enclosing {@code run}.
   */
  Map<String, String> environment(GrantId grant) {
    if (fences.isEmpty()) {
      return Map.of();
    }
    List<TrackedFence> files =
        fences.stream().filter(it -> it.opened instanceof ContentFence).toList();
    String file =
        files.size() == 1 ? files.getFirst().location.findTextWithoutSecrets().orElse("") : "";
    return pgOptions
        .map(it -> Map.of(FenceLocation.VARIABLE, file, "PGOPTIONS", it + grant))
        .orElseGet(() -> Map.of(FenceLocation.VARIABLE, file));
  }

  @Override
  public void close() {
    fences.forEach(it -> it.opened.close());
  }

  /** Records failed claims, and keeps the URI's secrets out of logs and the election's history. */
  private final class TrackedFence implements ForwardingFence {
    private final String uri;
    private final FenceLocation location;
    private final ManagedFence opened;

    TrackedFence(String uri) {
      this.uri = uri;
      location = FenceLocation.of(uri).forElection(election.composed().value());
      opened = location.open(options);
    }

    @Override
    public Fence fence() {
      return opened;
    }

    @Override
    public String name() {
      return location.findName().orElseGet(opened::name);
    }

    @Override
    public void claim(Claim claim) throws InterruptedException {
      try {
        opened.claim(claim);
        proven.add(uri);
      } catch (RuntimeException e) {
        Failure failure =
            location.redact(
                e instanceof IncumbentException known
                    ? known.failure()
                    : Failure.of(FailureCode.OUTCOME_UNKNOWN, e.toString()));
        failed(failure);
        throw failure.toException();
      }
    }

    /** A failed check is only reported. It does not end {@code run}, as failed claims do. */
    @Override
    public void rehearse() throws InterruptedException {
      try {
        opened.rehearse();
        proven.add(uri);
      } catch (InterruptedException e) {
        throw e;
      } catch (Exception e) {
        String message = String.valueOf(e.getMessage());
        throw location.redact(Failure.of(FailureCode.UNAVAILABLE, message)).toException();
      }
    }
  }
}
