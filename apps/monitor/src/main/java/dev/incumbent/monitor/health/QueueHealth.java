package dev.incumbent.monitor.health;

import dev.incumbent.election.internal.ElectionKind;
import dev.incumbent.jobs.QueueInfo;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What is wrong with one queued job. {@code jobs list}, the exporter and the dashboard all report
 * this judgement. Only the alerts see a trend, and leave out a backlog that shrinks.
 *
 * @param problems the most urgent first
 */
public record QueueHealth(QueueInfo info, List<QueueProblem> problems) {
  /** A live replica with a free thread starts a due row well within this time. */
  private static final Duration GRACE = Duration.ofMinutes(1);

  private static final Duration MAX_WAIT = Duration.ofMinutes(5);

  /** In order of urgency. */
  public enum QueueProblem {
    /** Rows are due, or were running on a replica that is gone, and none is being run. */
    OVERDUE,
    /** Rows are being run, but the oldest has waited for long. */
    BACKLOG,
    FAILED,
    PAUSED
  }

  /**
   * The last two reads of the queue. One is not enough, because it can fall between two attempts.
   *
   * @param problem why the latest read is old
   */
  public record QueueReads(
      List<QueueInfo> latest, List<QueueInfo> earlier, Optional<String> problem) {
    public static final QueueReads NONE = new QueueReads(List.of(), List.of(), Optional.empty());

    public QueueReads next(List<QueueInfo> read) {
      return new QueueReads(read, latest, Optional.empty());
    }

    public QueueReads lost(String cause) {
      return new QueueReads(latest, earlier, Optional.of(cause));
    }

    /** Judges the names for which {@code job/NAME} or the slots start with the prefix. */
    public List<QueueHealth> judge(List<ElectionHealth> elections, String prefix) {
      List<ElectionHealth> slots =
          elections.stream().filter(it -> it.kind() == ElectionHealth.Kind.WORKER).toList();
      return latest.stream()
          .filter(it ->
              (ElectionKind.JOB_PREFIX + it.name()).startsWith(prefix)
                  || ElectionKind.queueSlotPrefix(it.application()).startsWith(prefix))
          .map(it -> of(it, hasMoved(it), hasNoWorker(it, slots)))
          .toList();
    }

    private boolean hasMoved(QueueInfo now) {
      return earlier.stream()
          .filter(it -> it.name().equals(now.name()))
          .anyMatch(it ->
              it.running() > 0 || it.due() > now.due() || !it.nextDue().equals(now.nextDue()));
    }

    /** Whether a worker is live, although no queued job is known. */
    public boolean missesQueue(List<ElectionHealth> elections) {
      return latest.isEmpty()
          && elections.stream()
              .anyMatch(it -> it.kind() == ElectionHealth.Kind.WORKER && it.leader().isPresent());
    }
  }

  /** False if no slot is known: the application may use another coordinator. */
  private static boolean hasNoWorker(QueueInfo info, List<ElectionHealth> slots) {
    String prefix = ElectionKind.queueSlotPrefix(info.application());
    List<ElectionHealth> own = slots.stream().filter(it -> it.name().startsWith(prefix)).toList();
    return !own.isEmpty() && own.stream().allMatch(it -> it.leader().isEmpty());
  }

  private static QueueHealth of(QueueInfo info, boolean hasMoved, boolean hasNoWorker) {
    boolean isStalled =
        info.running() > 0 ? hasNoWorker : !hasMoved && info.oldestDue().compareTo(GRACE) > 0;
    Predicate<QueueProblem> applies =
        problem ->
            switch (problem) {
              case OVERDUE -> !info.paused() && isStalled;
              case BACKLOG ->
                  !info.paused() && !isStalled && info.oldestDue().compareTo(MAX_WAIT) > 0;
              case FAILED -> info.failed() > 0;
              case PAUSED -> info.paused();
            };
    return new QueueHealth(info, Stream.of(QueueProblem.values()).filter(applies).toList());
  }
}
