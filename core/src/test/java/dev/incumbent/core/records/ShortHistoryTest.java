package dev.incumbent.core.records;

import static dev.incumbent.core.records.StoreWorld.ELECTION;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.core.machine.RecordState;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.core.protocol.SessionEvent;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.EndReason;
import dev.incumbent.fencing.FencingToken;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What the record of a lock or a job keeps. */
final class ShortHistoryTest {
  private final StoreWorld world = new StoreWorld();
  private final StoreClient busy = open("busy");

  private StoreClient open(String name) {
    StoreClient client = world.client(name);
    client.open();
    return client;
  }

  private RecordState lead(StoreClient client, ElectionName name, String candidate, int times) {
    return lead(client, name, candidate, times, EndReason.RESIGNED, "");
  }

  private RecordState lead(
      StoreClient client,
      ElectionName name,
      String candidate,
      int times,
      EndReason reason,
      String detail) {
    for (int i = 0; i < times; i++) {
      client.acknowledge();
      client.campaign(name, candidate, 0, false);
      world.run(10);
      client.request(new Operation.ReportPromoted(name, client.token()));
      client.request(new Operation.Release(name, client.token(), reason, Optional.empty(), detail));
      world.run(10);
    }
    return RecordState.decode(name, world.stored(name).orElseThrow().body());
  }

  private RecordState lock(int times) {
    return lead(busy, ELECTION, "busy#lock", times);
  }

  @Test
  void lockStaysBelowAKilobyteHoweverManySessionsUseIt() {
    for (int i = 0; i < 20; i++) {
      lead(open("web-" + i), ELECTION, "web-" + i + "#lock", 2);
    }

    assertThat(world.view().history()).hasSize(4);
    assertThat(world.record().encode().length()).isLessThan(1_024);
  }

  @Test
  void jobKeepsFourOrdinaryEndsAndAServiceAllEndsAndEvents() {
    RecordState job = lead(busy, new ElectionName("job/export"), "busy", 20);
    RecordState service = lead(busy, new ElectionName("door/lock/7"), "busy", 20);

    assertThat(job.view().orElseThrow().history()).hasSize(4);
    assertThat(job.eventsAfter(job.index() - 4)).isPresent();
    assertThat(job.eventsAfter(job.index() - 12)).isEmpty();
    assertThat(service.view().orElseThrow().history()).hasSize(16);
    assertThat(service.eventsAfter(service.index() - 12)).isPresent();
  }

  @Test
  void jobKeepsAnEndWithADetailOrAFailureForAsLongAsAService() {
    ElectionName noted = new ElectionName("job/noted");
    ElectionName lost = new ElectionName("job/lost");
    lead(busy, noted, "busy", 1, EndReason.RESIGNED, "the state of a job without a table");
    lead(busy, lost, "busy", 1, EndReason.LOST, "");

    for (ElectionName name : List.of(noted, lost)) {
      assertThat(lead(busy, name, "busy", 15).view().orElseThrow().history()).hasSize(16);
      assertThat(lead(busy, name, "busy", 1).view().orElseThrow().history()).hasSize(4);
    }
  }

  @Test
  void lockKeepsTheEndOfACommandThatSharesIt() {
    lead(busy, ELECTION, "command", 1);

    assertThat(lock(15).view().orElseThrow().history()).hasSize(16);
    assertThat(lock(1).view().orElseThrow().history()).hasSize(4);
  }

  @Test
  void pausedHolderStillLearnsThatItsLeaseExpired() {
    StoreClient paused = open("paused");
    paused.campaign("paused#lock");
    world.run(10);
    FencingToken token = paused.token();
    paused.stop();
    busy.campaign("busy#lock");
    world.run(2 * StoreWorld.TTL_MILLIS);
    busy.release(busy.token(), EndReason.RESIGNED, Optional.empty());
    lock(10);

    paused.resume();
    world.run(50);

    assertThat(paused.events())
        .contains(new SessionEvent.Ended(ELECTION, token, EndReason.EXPIRED));
  }

  @Test
  void i13_keepsEveryEventOfTheLastWrite() {
    StoreClient crowd = open("crowd");
    for (int i = 0; i < 7; i++) {
      crowd.campaign(i + "#lock");
    }
    world.run(50);
    long index = world.record().index();

    crowd.close();
    world.run(10);

    assertThat(world.record().eventsAfter(index).orElseThrow()).hasSize(7);
  }

  @Test
  void s9_storedReplyResolvesAWriteThatIsOlderThanTheMarkers() {
    StoreClient slow = open("slow");
    slow.campaign("slow#lock");
    world.run(10);
    slow.fate(StoreWire.Fate.LOST);
    long release = slow.release(slow.token(), EndReason.RESIGNED, Optional.empty());
    slow.stop();
    lock(10);

    slow.resume();
    world.run(100);

    assertThat(slow.answer(release)).contains(new OperationResult.Done());
    assertThat(slow.holds()).isEmpty();
  }
}
