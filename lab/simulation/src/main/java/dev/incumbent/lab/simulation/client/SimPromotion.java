package dev.incumbent.lab.simulation.client;

import dev.incumbent.core.session.PromotionProtocol;
import dev.incumbent.error.Failure;
import dev.incumbent.fencing.FencingAction;
import dev.incumbent.fencing.FencingTarget;
import dev.incumbent.lab.simulation.SimWorld;
import dev.incumbent.lab.simulation.check.ViolationException;
import dev.incumbent.lab.simulation.runtime.Agenda;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** Takes the steps of a promotion, each over the network to the storage and back. */
final class SimPromotion implements PromotionProtocol.Cases<Boolean> {
  private final SimWorld world;
  private final SimClient client;
  private final SimLeadership leadership;
  private final PromotionProtocol protocol;

  SimPromotion(SimWorld world, SimClient client, SimLeadership leadership) {
    this.world = world;
    this.client = client;
    this.leadership = leadership;
    protocol =
        new PromotionProtocol(
            leadership.promote(),
            leadership.fences(),
            client.standing().fencing(),
            client.machine().clock()::nanos,
            leadership::nanosUntilStop);
  }

  void begin() {
    client.machine().after(0, this::next);
  }

  private void next() {
    protocol.next().match(this);
  }

  @Override
  public Boolean claim(PromotionProtocol.ClaimFence step) {
    StepAnswer<Optional<Failure>> answer =
        new StepAnswer<>(
            refusal -> refusal.ifPresentOrElse(protocol::refused, protocol::claimed),
            () -> protocol.unanswered("it did not answer"));
    client
        .standing()
        .toStorage(
            () ->
                world.storage.claim(
                    step.fence(),
                    step.claim(),
                    refusal -> client.standing().fromStorage(() -> answer.arrived(refusal))));
    answer.awaitFor(step.claim().remaining().get());
    return true;
  }

  @Override
  public Boolean fence(PromotionProtocol.FencePredecessor step) {
    StepAnswer<Optional<String>> answer =
        new StepAnswer<>(
            why -> why.ifPresentOrElse(it -> protocol.notFenced(step, it), protocol::fenced),
            () -> protocol.notFenced(step, "it did not end in time"));
    client
        .standing()
        .toStorage(
            () -> {
              Optional<String> why = run(step.action().action(), step.target());
              client.standing().fromStorage(() -> answer.arrived(why));
            });
    answer.awaitFor(step.target().remaining().get());
    return true;
  }

  private static Optional<String> run(FencingAction action, FencingTarget target) {
    try {
      action.fence(target);
      return Optional.empty();
    } catch (ViolationException e) {
      throw e;
    } catch (Exception e) {
      return Optional.of(e.toString());
    }
  }

  @Override
  public Boolean end(PromotionProtocol.PromotionEnd end) {
    leadership.promoted(end.failure());
    return true;
  }

  /** The answer to one step, or that none came in time: whichever is first. */
  private final class StepAnswer<T> {
    private final Consumer<T> arrives;
    private final Runnable silence;
    private boolean over;

    StepAnswer(Consumer<T> arrives, Runnable silence) {
      this.arrives = arrives;
      this.silence = silence;
    }

    void awaitFor(Duration time) {
      client.machine().after(time.toNanos() + Agenda.MILLI, () -> end(silence));
    }

    void arrived(T answer) {
      end(() -> arrives.accept(answer));
    }

    private void end(Runnable outcome) {
      if (!over) {
        over = true;
        outcome.run();
        next();
      }
    }
  }
}
