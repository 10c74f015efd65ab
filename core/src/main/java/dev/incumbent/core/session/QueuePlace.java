package dev.incumbent.core.session;

import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.core.session.ClientRequests.PendingRequest;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.Failure;
import java.util.Optional;

/**
 * A candidacy's place in its election's queue, as known from its requests: joined, left, or
 * pending. Not thread-safe.
 */
final class QueuePlace {
  /** What the candidacy is told. */
  interface Listener {
    /** It enters the election that is stored under that name: returns with what. */
    Operation.Campaign entering(ElectionName stored);

    /**
     * The campaign is answered: a grant follows as an event, or came before it.
     *
     * @param repeated it was sent more than once, so that the answer can be older than a grant and
     *     an end
     */
    void entered(boolean repeated);

    /** It did not enter. */
    void refused(Failure failure);

    /** It stands there no more, or never did. */
    void left();
  }

  private final CandidacyContext context;
  private final Listener listener;
  private Optional<PendingRequest> request = Optional.empty();
  private boolean finding;
  private boolean leaving;
  private long round;

  QueuePlace(CandidacyContext context, Listener listener) {
    this.context = context;
    this.listener = listener;
  }

  /** Whether the coordinator has not answered yet. */
  boolean isUnanswered() {
    return finding || request.isPresent();
  }

  /** Nothing that was asked counts any more. */
  void forget() {
    request = Optional.empty();
    finding = false;
    round++;
  }

  /** Enters the election that is meant by that name. */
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

  /** It was granted the election before it was known how that is called. */
  void granted() {
    if (finding) {
      forget();
    }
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

  /** Leaves; false if it surely never entered, so that nobody needs to be asked. */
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

  private final class Entering implements ClientRequests.Sink {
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

  /** Whatever the answer to leaving is, it is over. */
  private final class Leaving implements ClientRequests.Sink {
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
