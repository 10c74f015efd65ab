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
  public List<Precondition> checks(InitialState survey) {
    return List.of(leader.find(survey));
  }

  @Override
  public List<String> plan(InitialState survey) {
    return List.of(
        "write a test key with the leader's token "
            + survey.holder().token()
            + ", which must be accepted",
        "send SIGSTOP to " + LeaderProcesses.words(leader.candidate().parts()),
        "wait for a new leader, and at least for the lease of "
            + survey.holder().ttlMillis()
            + " ms",
        "write the key with the old token, which must be rejected",
        "send SIGCONT to its work, and "
            + config.headStart().toMillis()
            + " ms later to its other processes; every write must be rejected");
  }

  @Override
  public void play(GameDayContext stage) throws InterruptedException {
    ElectionView.Holder old = stage.survey().holder();
    StaleWriter stale = new StaleWriter(stage, old);
    if (!stale.control()) {
      return;
    }
    long fault = System.nanoTime();
    stage.timeline().leaderDown();
    List<ProcessEntry> stopped = stage.stopper().stop(leader.candidate());
    stage.mark(TimelineEvent.Kind.FAULT, old, "SIGSTOP to " + ProcessStopper.ids(stopped));
    boolean followed = stage.awaitSuccessor(old, fault);
    outlastLease(old, fault);
    if (followed) {
      stale.offer("while it is paused");
    }
    resume(stage, old, stopped);
    stage.measure("paused", System.nanoTime() - fault);
    awaitReturn(stage, old);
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

  private void resume(GameDayContext stage, ElectionView.Holder old, List<ProcessEntry> stopped)
      throws InterruptedException {
    CandidateProcesses.Parts parts = leader.candidate().parts();
    List<ProcessEntry> work =
        stopped.stream()
            .filter(e -> parts.work().stream().anyMatch(w -> w.pid() == e.pid()))
            .toList();
    if (!work.isEmpty()) {
      stage.stopper().resume(work);
      stage.mark(TimelineEvent.Kind.NOTE, old, "SIGCONT to its work " + ProcessStopper.ids(work));
      Thread.sleep(config.headStart().toMillis());
    }
    int unused = stage.stopper().resumeAll();
    stage.mark(TimelineEvent.Kind.HEALED, old, "SIGCONT to all");
  }

  /** Until it stands again, or has ended; it may do neither, which breaks no rule. */
  private void awaitReturn(GameDayContext stage, ElectionView.Holder old)
      throws InterruptedException {
    long resumed = System.nanoTime();
    Optional<TimelineEvent> back =
        stage
            .timeline()
            .awaitMark(
                m ->
                    m.kind() == TimelineEvent.Kind.JOINED
                        && m.atNanos() > resumed
                        && m.candidate().equals(old.candidate().value()),
                RETURN_PATIENCE);
    back.ifPresent(m -> stage.measure("resumedToStanding", m.atNanos() - resumed));
    if (back.isEmpty()) {
      boolean lives = leader.candidate().isAlive();
      stage.mark(
          TimelineEvent.Kind.NOTE,
          old,
          lives ? "it is running but has not rejoined the election" : "its process has exited");
    }
  }

  /** The writes under the old leadership. */
  private static final class StaleWriter {
    private static final String BEFORE = "written while it led";

    private final GameDayContext stage;
    private final ElectionView.Holder old;
    private final FencedStore.Writer writer;
    private final long refusedBefore;
    private long refusedOwn;
    private boolean accepted;

    StaleWriter(GameDayContext stage, ElectionView.Holder old) {
      this.stage = stage;
      this.old = old;
      this.writer = stage.writer(old);
      this.refusedBefore = InitialState.refusedWrites(stage.coordinator().nodes());
    }

    /** The same write is accepted while it leads: else its refusal would show nothing. */
    boolean control() {
      ProbeWrites.Offered control = stage.offers().put(writer, BEFORE);
      stage.mark(
          control.accepted() ? TimelineEvent.Kind.ACCEPTED : TimelineEvent.Kind.NOTE,
          old,
          "write to '" + stage.offers().key() + "' before: " + control.words());
      if (!control.accepted()) {
        stage.rule(RuleResult.notJudged("S-3", "the leader changed before the fault"));
      }
      return control.accepted();
    }

    void offer(String when) {
      ProbeWrites.Offered offered = stage.offers().put(writer, "stale");
      refusedOwn += offered.stale() ? 1 : 0;
      accepted |= offered.accepted();
      TimelineEvent.Kind kind =
          offered.accepted()
              ? TimelineEvent.Kind.VIOLATION
              : offered.stale() ? TimelineEvent.Kind.REFUSED : TimelineEvent.Kind.NOTE;
      stage.mark(kind, old, "stale write " + when + ": " + offered.words());
    }

    void conclude() {
      long byItself =
          InitialState.refusedWrites(stage.coordinator().nodes()) - refusedBefore - refusedOwn;
      if (byItself > 0) {
        stage.mark(
            TimelineEvent.Kind.REFUSED,
            old,
            "the nodes report " + byItself + " more rejected stale writes");
      }
      boolean unchanged =
          stage
              .offers()
              .read()
              .filter(s -> s.token().equals(old.token()))
              .filter(s -> s.value().equals(dev.incumbent.codec.Bytes.utf8(BEFORE)))
              .isPresent();
      boolean held = !accepted && unchanged;
      stage.rule(
          held && refusedOwn == 0
              ? RuleResult.notJudged("S-3", "no stale write received a response")
              : RuleResult.of("S-3", held, words(byItself, unchanged)));
      stage.proof(words(byItself, unchanged));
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
