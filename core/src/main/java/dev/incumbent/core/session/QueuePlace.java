package dev.incumbent.core.session;

import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.Failure;
import java.util.Optional;

/**
 * A candidacy's place in its election's queue, as known from its requests: joined, left, or
 * pending. Not thread-safe.
 */
final class QueuePlace {
  /** Receives changes of the position. */
  interface Listener {
    /** Returns the campaign to submit for the election stored under this name. */
    Operation.Campaign entering(ElectionName stored);

    /**
     * The campaign was accepted. Its grant is a separate event.
     *
     * @param repeated whether the campaign was resent, in which case the reply may predate a grant
     *     and its end
     */
    void entered(boolean repeated);

    /** The campaign was rejected. */
    void refused(Failure failure);

    /** The candidate has left the queue, or never joined it. */
    void left();
  }

  private final CandidacyContext context;
  private final Listener listener;

  /**
   * The unanswered {@code Campaign} or {@code Cancel}. There is at most one: a {@code Cancel} waits
   * for the reply to its campaign, which a retry could otherwise apply after it.
   */
  private Optional<PendingRequest> request = Optional.empty();

  /**
   * Whether the election's stored name is being looked up. No campaign has been submitted then, so
   * there is nothing to cancel.
   */
  private boolean finding;

  /**
   * Whether {@link #leave} was called since the last {@link #enter}. An accepted campaign is then
   * cancelled instead of reported.
   */
  private boolean leaving;

  /**
   * Increases with each {@link #enter} and {@link #forget}. A reply carries the round of its
   * request, and is ignored in any other, because it concerns an entry that was given up.
   */
  private long round;

  QueuePlace(CandidacyContext context, Listener listener) {
    this.context = context;
    this.listener = listener;
  }

  /** Whether the coordinator has not answered yet. */
  boolean isUnanswered() {
    return finding || request.isPresent();
  }

  /** Ignores the replies to all earlier requests. */
  void forget() {
    request = Optional.empty();
    finding = false;
    round++;
  }

  /** Joins the election, first looking up its stored name if the name has several Unicode forms. */
  void enter(ElectionName name) {
    round++;
    leaving = false;
    if (name.forms().size() == 1) {
      submit(name);
      return;
    }
    finding = true;
    long ofRound = round;
    context.find(
        name,
        stored -> found(ofRound, () -> submit(stored)),
        failure -> found(ofRound, () -> listener.refused(failure)));
  }

  private void found(long ofRound, Runnable then) {
    if (ofRound == round) {
      finding = false;
      then.run();
    }
  }

  private void submit(ElectionName stored) {
    request = Optional.of(context.submit(listener.entering(stored), new Entering(round)));
  }

  /**
   * Leaves the queue. Returns false if the candidate definitely never joined, so no request is
   * needed.
   */
  boolean leave(Operation.Campaign campaign) {
    leaving = true;
    if (finding || (request.isPresent() && context.withdraw(request.get()))) {
      forget();
      return false;
    }
    if (request.isEmpty()) {
      cancel(campaign);
    }
    return true;
  }

  private void cancel(Operation.Campaign campaign) {
    request =
        Optional.of(
            context.submit(
                new Operation.Cancel(campaign.election(), campaign.candidate()),
                new Leaving(round)));
  }

  private final class Entering implements PendingRequest.Sink {
    private final long ofRound;

    Entering(long ofRound) {
      this.ofRound = ofRound;
    }

    @Override
    public void answered(OperationResult result) {
      if (result instanceof OperationResult.Failed failed) {
        failed(failed.failure());
      } else if (ofRound == round && request.isPresent()) {
        PendingRequest answered = request.get();
        request = Optional.empty();
        if (leaving) {
          cancel((Operation.Campaign) answered.operation());
        } else {
          listener.entered(answered.wasRepeated());
        }
      }
    }

    @Override
    public void failed(Failure failure) {
      if (ofRound == round) {
        request = Optional.empty();
        if (leaving) {
          listener.left();
        } else {
          listener.refused(failure);
        }
      }
    }
  }

  /** Treats any reply to a {@code Cancel} as having left the queue. */
  private final class Leaving implements PendingRequest.Sink {
    private final long ofRound;

    Leaving(long ofRound) {
      this.ofRound = ofRound;
    }

    @Override
    public void answered(OperationResult result) {
      if (ofRound == round) {
        request = Optional.empty();
        listener.left();
      }
    }

    @Override
    public void failed(Failure failure) {
      answered(new OperationResult.Done());
    }
  }
}
