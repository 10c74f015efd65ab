package dev.incumbent.lab.simulation.store;

import dev.incumbent.core.machine.RecordState;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.lab.simulation.Exercised;
import dev.incumbent.lab.simulation.SimCoordinator;
import dev.incumbent.lab.simulation.SimWorld;
import dev.incumbent.lab.simulation.client.SimClient;
import dev.incumbent.lab.simulation.client.SimWire;
import dev.incumbent.lab.simulation.fault.Injector;
import dev.incumbent.lab.simulation.runtime.Draw;
import dev.incumbent.lab.simulation.runtime.SimMachine;
import dev.incumbent.store.StoredRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A store of records: one an election, set if its version has not changed. It keeps what it has
 * acknowledged, until a fault deletes a record or puts an old copy back.
 *
 * <p>Each process has a node of its own ({@link PrivateNode}); they meet here only.
 */
public final class SimRecords implements SimCoordinator {
  private static final String LABEL = "records";

  /**
   * A write of a process.
   *
   * @param seenToken the largest token that its process had been shown when it was sent
   */
  public record Write(
      ElectionName election,
      long ifVersion,
      StoredRecord next,
      Optional<String> server,
      PrivateNode writer,
      long seenToken) {}

  private record Change(ElectionName election, Optional<StoredRecord> before) {}

  private final SimWorld world;
  private final SimMachine machine;
  private final Draw draw;
  private final TreeMap<ElectionName, StoredRecord> now = new TreeMap<>();
  private final List<Change> changes = new ArrayList<>();
  private final List<SimRecordCalls> watchers = new ArrayList<>();
  private final RecordTroubles troubles;
  private final Draw reads;
  private int server = 1;

  public SimRecords(SimWorld world) {
    this.world = world;
    machine = world.machine(0, LABEL);
    draw = world.draw(LABEL);
    reads = world.draw("reads of " + LABEL);
    troubles = new RecordTroubles(world);
  }

  SimMachine machine() {
    return machine;
  }

  Draw draw() {
    return draw;
  }

  RecordTroubles troubles() {
    return troubles;
  }

  @Override
  public List<SimMachine> machines() {
    return List.of(machine);
  }

  @Override
  public List<String> addresses() {
    return List.of(LABEL);
  }

  @Override
  public SimWire wire(SimClient client, long number) {
    return new PrivateNode(world, this, client);
  }

  @Override
  public Faults faults(Injector injector) {
    return new RecordFaults(world, this, injector);
  }

  @Override
  public void begin() {
    machine.start();
  }

  @Override
  public void reconsider() {
    // What is sent into a cut waits there; nobody else needs to know.
  }

  @Override
  public Optional<ElectionView> election(ElectionName name) {
    return read(name).flatMap(it -> decode(name, it).view());
  }

  @Override
  public long lastToken(ElectionName name) {
    return read(name).map(StoredRecord::token).orElse(0L);
  }

  public static RecordState decode(ElectionName name, StoredRecord stored) {
    return RecordState.decode(name, stored.body());
  }

  /** Which server answers. */
  String server() {
    return "server " + server;
  }

  Optional<StoredRecord> read(ElectionName name) {
    return Optional.ofNullable(now.get(name));
  }

  /** What is there; where reads may be stale, half of them show what was there at any time. */
  Optional<StoredRecord> readAny(ElectionName name) {
    boolean stale = world.scenario.shape().records().orElseThrow().staleReads();
    if (!stale || reads.chance(50)) {
      return read(name);
    }
    world.tally.count(Exercised.RECORDS_STALE);
    List<Change> ofName = changes.stream().filter(it -> it.election().equals(name)).toList();
    int back = (int) reads.between(1, reads.chance(80) ? 4 : 1 + ofName.size());
    return ofName.size() < back ? read(name) : ofName.get(ofName.size() - back).before();
  }

  /** What was there before the record was changed last. */
  Optional<StoredRecord> readStale(ElectionName name) {
    for (int i = changes.size() - 1; i >= 0; i--) {
      if (changes.get(i).election().equals(name)) {
        return changes.get(i).before();
      }
    }
    return read(name);
  }

  List<ElectionName> list(String prefix, String after, int limit) {
    return now.keySet().stream()
        .filter(it -> it.value().startsWith(prefix) && it.value().compareTo(after) > 0)
        .limit(limit)
        .toList();
  }

  /** Check and effect in one step; whether it was set. */
  boolean set(Write write) {
    ElectionName name = write.election();
    Optional<StoredRecord> before = read(name);
    long version = before.map(StoredRecord::version).orElse(0L);
    boolean isThere = write.server().isEmpty() || write.server().equals(Optional.of(server()));
    if (!world.tampering.sets(isThere && version == write.ifVersion())) {
      world.tally.count(Exercised.RECORD_CONFLICT);
      return false;
    }
    put(name, Optional.of(write.next()));
    world.judge.records().wrote(world, write, before);
    if (!world.tampering.keeps(write.next())) {
      now.remove(name);
    }
    List.copyOf(watchers).forEach(it -> it.hint(name));
    return true;
  }

  private void put(ElectionName name, Optional<StoredRecord> next) {
    changes.add(new Change(name, read(name)));
    next.ifPresentOrElse(it -> now.put(name, it), () -> now.remove(name));
  }

  void watch(SimRecordCalls calls) {
    watchers.add(calls);
  }

  void unwatch(SimRecordCalls calls) {
    watchers.remove(calls);
  }

  /** A record is deleted, by whoever did that. */
  void delete(ElectionName name) {
    if (read(name).isPresent()) {
      world.judge.records().goesBack(world, name, read(name), Optional.empty(), false);
      world.judge.views().goesBack(name);
      put(name, Optional.empty());
    }
  }

  /** A replica takes over that has only the first so many changes. */
  void failOver(int replicated) {
    server++;
    goBack(changes.size() - replicated, true);
  }

  /** All records are as they were before the last so many changes. */
  void restore(int backBy) {
    goBack(backBy, false);
  }

  private void goBack(int backBy, boolean toAnotherServer) {
    TreeMap<ElectionName, Optional<StoredRecord>> then = new TreeMap<>();
    for (int i = changes.size() - 1; i >= Math.max(0, changes.size() - backBy); i--) {
      then.put(changes.get(i).election(), changes.get(i).before());
    }
    then.forEach(
        (name, record) -> {
          world.judge.records().goesBack(world, name, read(name), record, toAnotherServer);
          world.judge.views().goesBack(name);
          put(name, record);
        });
  }

  int changes() {
    return changes.size();
  }
}
