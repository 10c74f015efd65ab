package dev.incumbent.lab.simulation.workload;

import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.lab.simulation.Exercised;
import dev.incumbent.lab.simulation.SimWorld;
import dev.incumbent.lab.simulation.client.SimClient;
import dev.incumbent.lab.simulation.client.SimLeadership;
import dev.incumbent.lab.simulation.runtime.Agenda;
import dev.incumbent.lab.simulation.runtime.Draw;
import java.util.List;

/**
 * What a leader does: looks whether it is valid, writes, and again; and sometimes does not stop in
 * time. Between the look and the write its process may stand still.
 */
public final class SimWork {
  private final SimWorld world;
  private final SimClient client;
  private final SimLeadership leadership;
  private final Draw draw;
  private boolean stopping;

  public SimWork(SimWorld world, SimClient client, SimLeadership leadership) {
    this.world = world;
    this.client = client;
    this.leadership = leadership;
    draw = client.draw();
  }

  public void begin() {
    next();
  }

  private void next() {
    client.machine().after(draw.between(30, 250) * Agenda.MILLI, this::step);
  }

  private void step() {
    if (!leadership.works() || stopping) {
      return;
    }
    if (leadership.isStopped()) {
      stop();
    } else if (!world.calm && draw.nextLong(400) == 0) {
      leadership.workReturned();
    } else if (givesUp()) {
      world.tally.count(Exercised.GIVE_UP);
      leadership.giveUp();
    } else {
      world.director.looked(client, leadership);
      client.machine().after(draw.between(0, 10) * Agenda.MILLI / 5, this::write);
      next();
    }
  }

  private boolean givesUp() {
    return !world.calm && world.scenario.seed() % 10 == 7 && draw.nextLong(40) == 0;
  }

  /** Sends what was decided: whatever has happened since. */
  private void write() {
    FencingToken token = leadership.token();
    GrantId grant = leadership.promote().grant().grant();
    List<String> fences = leadership.fences();
    String fence = fences.size() == 1 ? fences.get(0) : fences.get(draw.index(fences.size()));
    long value = world.judge.fences().next();
    Runnable arrival =
        draw.nextLong(8) == 0
            ? () -> half(fence, token, grant, value)
            : () -> whole(fence, token, grant, value);
    client.standing().toStorage(world.director.sending(client, arrival));
  }

  private void whole(String fence, FencingToken token, GrantId grant, long value) {
    boolean refused = world.storage.write(fence, token, grant, value).isPresent();
    client.standing().fromStorage(() -> answered(value, !refused));
  }

  private void half(String fence, FencingToken token, GrantId grant, long value) {
    SimStorage.HalfWrite begun = world.storage.begin(fence, token, grant, value);
    if (begun == null) {
      client.standing().fromStorage(() -> answered(value, false));
      return;
    }
    world.tally.count(Exercised.HALF_WRITE);
    client
        .standing()
        .fromStorage(
            () ->
                client
                    .machine()
                    .after(draw.between(0, 30) * Agenda.MILLI, () -> commit(begun, value)));
    // A storage ends the transactions of those that it hears no more.
    world.storage.machine().after(4_000 * Agenda.MILLI, begun::end);
  }

  private void commit(SimStorage.HalfWrite begun, long value) {
    client
        .standing()
        .toStorage(
            () -> {
              boolean took = begun.commit();
              client.standing().fromStorage(() -> answered(value, took));
            });
  }

  private void answered(long value, boolean took) {
    world.judge.fences().answered(value, took);
    if (!took && leadership.works()) {
      stop();
    }
  }

  /** Told to stop: it does, sooner or later. */
  public void stop() {
    if (!stopping) {
      stopping = true;
      long millis = draw.between(1, 40);
      if (client.standing().isStuck()) {
        millis += draw.between(1, 4) * world.scenario.shape().ttlMillis() / 2;
        world.tally.count(Exercised.DRAIN_OVERRUN);
      }
      client.machine().after(millis * Agenda.MILLI, leadership::workReturned);
    }
  }
}
