package dev.incumbent.gameday;

import dev.incumbent.election.ElectionView;
import dev.incumbent.election.FencedStore;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * {@code split-brain-attempt}: pauses the leader until its lease has expired and another candidate
 * leads, then resumes it. Its writes must be rejected (S-3).
 *
 * <p>The report states which of two proofs were seen. First, the game day writes a test key with
 * the old leader's token and grant, which is accepted before the fault and rejected after it.
 * Second, the leader's work resumes before its supervisor and writes as usual, which shows in the
 * coordinator's count of rejected writes.
 */
final class SplitBrainScenario implements ScenarioRun {
  private static final Duration RETURN_PATIENCE = Duration.ofSeconds(10);

  private final GamedayConfig config;
  private final LeaderProcesses leader = new LeaderProcesses();

  SplitBrainScenario(GamedayConfig config) {
    this.config = config;
  }

  @Override
  public List<Precondition> checks(InitialState initial) {
    return List.of(leader.find(initial));
  }

  @Override
  public List<String> plan(InitialState initial) {
    return List.of(
        "write a test key with the leader's token "
            + initial.holder().token()
            + ", which must be accepted",
        "send SIGSTOP to " + LeaderProcesses.words(leader.candidate().parts()),
        "wait for a new leader, and at least for the lease of "
            + initial.holder().ttlMillis()
            + " ms",
        "write the key with the old token, which must be rejected",
        "send SIGCONT to its work, and "
            + config.headStart().toMillis()
            + " ms later to its other processes; every write must be rejected");
  }

  @Override
  public void play(GameDayContext context) throws InterruptedException {
    ElectionView.Holder old = context.survey().holder();
    StaleWriter stale = new StaleWriter(context, old);
    if (!stale.control()) {
      return;
    }
    long fault = System.nanoTime();
    context.timeline().leaderDown();
    List<ProcessEntry> stopped = context.stopper().stop(leader.candidate());
    context.mark(TimelineEvent.Kind.FAULT, old, "SIGSTOP to " + ProcessStopper.ids(stopped));
    boolean followed = context.awaitSuccessor(old, fault);
    outlastLease(old, fault);
    if (followed) {
      stale.offer("while it is paused");
    }
    resume(context, old, stopped);
    context.measure("paused", System.nanoTime() - fault);
    awaitReturn(context, old);
    if (followed) {
      stale.offer("after it resumed");
      stale.conclude();
    }
  }

  private void outlastLease(ElectionView.Holder old, long fault) throws InterruptedException {
    Duration least = config.pause().orElse(Duration.ofMillis(old.ttlMillis()));
    long left = least.toNanos() - (System.nanoTime() - fault);
    if (left > 0) {
      Thread.sleep(left / 1_000_000 + 1);
    }
  }

  private void resume(GameDayContext context, ElectionView.Holder old, List<ProcessEntry> stopped)
      throws InterruptedException {
    CandidateProcesses.Parts parts = leader.candidate().parts();
    List<ProcessEntry> work =
        stopped.stream()
            .filter(e -> parts.work().stream().anyMatch(w -> w.pid() == e.pid()))
            .toList();
    if (!work.isEmpty()) {
      context.stopper().resume(work);
      context.mark(TimelineEvent.Kind.NOTE, old, "SIGCONT to its work " + ProcessStopper.ids(work));
      Thread.sleep(config.headStart().toMillis());
    }
    int unused = context.stopper().resumeAll();
    context.mark(TimelineEvent.Kind.HEALED, old, "SIGCONT to all");
  }

  /** Until it stands again, or has ended; it may do neither, which breaks no rule. */
  private void awaitReturn(GameDayContext context, ElectionView.Holder old)
      throws InterruptedException {
    long resumed = System.nanoTime();
    Optional<TimelineEvent> back =
        context
            .timeline()
            .awaitMark(
                m ->
                    m.kind() == TimelineEvent.Kind.JOINED
                        && m.atNanos() > resumed
                        && m.candidate().equals(old.candidate().value()),
                RETURN_PATIENCE);
    back.ifPresent(m -> context.measure("resumedToStanding", m.atNanos() - resumed));
    if (back.isEmpty()) {
      boolean lives = leader.candidate().isAlive();
      context.mark(
          TimelineEvent.Kind.NOTE,
          old,
          lives ? "it is running but has not rejoined the election" : "its process has exited");
    }
  }

  /** The writes under the old leadership. */
  private static final class StaleWriter {
    private static final String BEFORE = "written while it led";

    private final GameDayContext context;
    private final ElectionView.Holder old;
    private final FencedStore.Writer writer;
    private final long refusedBefore;
    private long refusedOwn;
    private boolean accepted;

    StaleWriter(GameDayContext context, ElectionView.Holder old) {
      this.context = context;
      this.old = old;
      this.writer = context.writer(old);
      this.refusedBefore = InitialState.refusedWrites(context.coordinator().nodes());
    }

    /** The same write is accepted while it leads: else its refusal would show nothing. */
    boolean control() {
      ProbeWrites.Offered control = context.offers().put(writer, BEFORE);
      context.mark(
          control.accepted() ? TimelineEvent.Kind.ACCEPTED : TimelineEvent.Kind.NOTE,
          old,
          "write to '" + context.offers().key() + "' before: " + control.words());
      if (!control.accepted()) {
        context.rule(RuleResult.notJudged("S-3", "the leader changed before the fault"));
      }
      return control.accepted();
    }

    void offer(String when) {
      ProbeWrites.Offered offered = context.offers().put(writer, "stale");
      refusedOwn += offered.stale() ? 1 : 0;
      accepted |= offered.accepted();
      TimelineEvent.Kind kind =
          offered.accepted()
              ? TimelineEvent.Kind.VIOLATION
              : offered.stale() ? TimelineEvent.Kind.REFUSED : TimelineEvent.Kind.NOTE;
      context.mark(kind, old, "stale write " + when + ": " + offered.words());
    }

    void conclude() {
      long byItself =
          InitialState.refusedWrites(context.coordinator().nodes()) - refusedBefore - refusedOwn;
      if (byItself > 0) {
        context.mark(
            TimelineEvent.Kind.REFUSED,
            old,
            "the nodes report " + byItself + " more rejected stale writes");
      }
      boolean unchanged =
          context
              .offers()
              .read()
              .filter(s -> s.token().equals(old.token()))
              .filter(s -> s.value().equals(dev.incumbent.codec.Bytes.utf8(BEFORE)))
              .isPresent();
      boolean held = !accepted && unchanged;
      context.rule(
          held && refusedOwn == 0
              ? RuleResult.notJudged("S-3", "no stale write received a response")
              : RuleResult.of("S-3", held, words(byItself, unchanged)));
      context.proof(words(byItself, unchanged));
    }

    private String words(long byItself, boolean unchanged) {
      return refusedOwn
          + " stale writes by the game day were rejected"
          + (byItself > 0
              ? ", and "
                  + byItself
                  + " by other clients (the resumed leader's work, unless another client was "
                  + "writing)"
              : "; none was seen from the resumed leader")
          + (unchanged ? "; the value is unchanged" : "; THE VALUE HAS CHANGED");
    }
  }
}
