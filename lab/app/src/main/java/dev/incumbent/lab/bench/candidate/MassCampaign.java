package dev.incumbent.lab.bench.candidate;

import dev.incumbent.election.AsyncLeaderTask;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Elections;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.LeaderTask;
import dev.incumbent.election.Leadership;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * One process's candidacies in the elections with one prefix.
 *
 * <p>Events are timestamped and buffered, and printed when that cannot disturb the measurement. A
 * lost leadership is printed immediately, because the process may be killed before it is told to
 * leave.
 *
 * <p>The task is thread-safe. The other methods are not.
 */
final class MassCampaign {
  private static final int PAGE_SIZE = 1_000;
  private static final long POLL_MILLIS = 50;

  /** A candidacy can finish before its task's {@code ended} is called. */
  private static final long END_CALLBACK_NANOS = 10_000_000_000L;

  private final int count;
  private final String prefix;
  private final Queue<String> electedLines = new ConcurrentLinkedQueue<>();
  private final Queue<String> endedLines = new ConcurrentLinkedQueue<>();
  private final AtomicInteger leading = new AtomicInteger();
  private final AtomicInteger pendingEndCallbacks = new AtomicInteger();
  private volatile boolean leadsAll;
  private final CompletableFuture<Void> leaving = new CompletableFuture<>();
  private final List<Candidacy> candidacies = new ArrayList<>();

  MassCampaign(int count, String prefix) {
    this.count = count;
    this.prefix = prefix;
  }

  void add(Candidacy candidacy) {
    candidacies.add(candidacy);
  }

  /** The task that runs in each election. */
  LeaderTask task() {
    return new AsyncLeaderTask() {
      @Override
      public CompletionStage<?> begin(Leadership leadership) {
        onElected(leadership);
        return CompletableFuture.anyOf(
                leaving, leadership.stopSignal().asStage().toCompletableFuture())
            .thenRun(() -> onWorkReturned(leadership));
      }

      @Override
      public void ended(Leadership leadership, EndReason reason) {
        addEndLine(line("over", leadership, System.nanoTime()));
        pendingEndCallbacks.decrementAndGet();
      }
    };
  }

  private void onElected(Leadership leadership) {
    long now = System.nanoTime();
    pendingEndCallbacks.incrementAndGet();
    electedLines.add(line("led", leadership, now));
    if (leading.incrementAndGet() == count && !leadsAll) {
      leadsAll = true;
      flush(electedLines);
      System.out.println("all " + count + " " + now + " " + prefix);
    } else if (leadsAll) {
      flush(electedLines);
    }
  }

  private void onWorkReturned(Leadership leadership) {
    leading.decrementAndGet();
    addEndLine(line("left", leadership, System.nanoTime()));
  }

  private void addEndLine(String line) {
    endedLines.add(line);
    if (!leaving.isDone()) {
      flush(endedLines);
    }
  }

  /** Prints and removes the buffered lines. */
  private static void flush(Queue<String> lines) {
    StringBuilder text = new StringBuilder();
    for (String line = lines.poll(); line != null; line = lines.poll()) {
      text.append(line).append(System.lineSeparator());
    }
    System.out.print(text);
  }

  /** Prints {@code standing} when the coordinator lists the candidate in every election. */
  void awaitCampaigning(Elections elections, CandidateName name) throws InterruptedException {
    while (countCandidacies(elections, name) < count) {
      Thread.sleep(POLL_MILLIS);
    }
    printEvent("standing");
  }

  private int countCandidacies(Elections elections, CandidateName name) {
    int campaigning = 0;
    String after = "";
    boolean more = true;
    while (more) {
      Elections.Page page =
          elections.list(prefix, after, PAGE_SIZE, Freshness.LINEARIZABLE).join().value();
      for (Elections.Listed listed : page.elections()) {
        campaigning += isCandidate(listed.view(), name) ? 1 : 0;
        after = listed.view().election().value();
      }
      more = page.more();
    }
    return campaigning;
  }

  private static boolean isCandidate(ElectionView view, CandidateName name) {
    return view.holder().filter(holder -> holder.candidate().equals(name)).isPresent()
        || view.queue().stream().anyMatch(waiting -> waiting.candidate().equals(name));
  }

  /** Stops all work, and prints the end of each leadership when all candidacies have finished. */
  void leave() throws InterruptedException {
    leaving.complete(null);
    for (Candidacy candidacy : candidacies) {
      if (candidacy.findLeadership().isEmpty()) {
        candidacy.close();
      }
      candidacy.finished().toCompletableFuture().join();
    }
    long startNanos = System.nanoTime();
    while (pendingEndCallbacks.get() > 0 && System.nanoTime() - startNanos < END_CALLBACK_NANOS) {
      Thread.sleep(1);
    }
    flush(endedLines);
    printEvent("gone");
  }

  void printEvent(String event) {
    System.out.println(event + " " + count + " " + System.nanoTime() + " " + prefix);
  }

  private static String line(String event, Leadership leadership, long nanos) {
    return event + " " + leadership.token() + " " + nanos + " " + leadership.election();
  }
}
