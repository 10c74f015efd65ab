package dev.incumbent.core.records;

import static dev.incumbent.core.records.StoreWorld.ELECTION;
import static dev.incumbent.core.records.StoreWorld.TTL_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.Query;
import dev.incumbent.core.records.step.StoreEvent;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Revocation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Every belief in a {@code checkInvariants()} of the store protocol can fail, and is reached from
 * the node's. Clients pass through many states, and {@link FieldCorruption} damages each of them.
 * If a new belief is reported as missing, add the state in which it matters.
 */
class RecordInvariantsTest extends QuiescentWorld {
  private static final Path SOURCES = Path.of("src/main/java/dev/incumbent/core/records");
  private static final Pattern BELIEF = Pattern.compile("(?s)\\bcheck\\(.*?\"([^\"]+)\"\\);");

  private final FieldCorruption corruption = new FieldCorruption();

  @Test
  void eachBeliefFailsInSomeDamagedState() throws IOException {
    StoreClient standby = standby("standby");
    standby.send(new ClientMessage.Observe(1, List.of(), Optional.empty()));
    damageFor(2, 1);
    quiesce();
    damageFor(RENEWAL_MILLIS, 100);
    renewByPolling();
    queryAndSweep();
    crashALeader();
    campaign();
    world.put(world.storedBefore(ELECTION));
    standby.on(new StoreEvent.Changed(ELECTION));
    damageFor(20, 1);
    world.away(true);
    damageFor(TTL_MILLIS, 500);

    Set<String> neverBroken = beliefs();
    assertThat(neverBroken).containsAll(corruption.broken());
    neverBroken.removeAll(corruption.broken());
    assertThat(neverBroken).isEmpty();
  }

  private void renewByPolling() {
    StoreClient pooled = sharing("pooled");
    pooled.host().pollQuiescentRecords();
    join(pooled, new ElectionName("polled"));
    idle();
    pooled.renew();
    damageFor(4, 2);
  }

  private void queryAndSweep() {
    StoreClient monitor = world.client("monitor");
    monitor.greet();
    monitor.send(new ClientMessage.Read(1, new Query.Election(ELECTION), false));
    monitor.on(new StoreEvent.SweepRequested());
    world.run(4_999);
    damageFor(4, 1);
  }

  private void crashALeader() {
    StoreClient leader = open("fast leader");
    world.locks().add(7L);
    leader.on(new StoreEvent.LockChanged(OptionalLong.of(7), Optional.empty()));
    ElectionName fast = new ElectionName("fast");
    leader.request(
        new Operation.Campaign(
            fast,
            new CandidateName("fast leader"),
            1,
            Revocation.ON_SUSPICION,
            List.of("fence"),
            "",
            Bytes.EMPTY,
            false,
            0,
            true));
    world.run(100);
    join(open("waiter"), fast);
    damageFor(100, 50);
    leader.stop();
    world.locks().clear();
    damageFor(300, 25);
  }

  private void campaign() {
    holder.campaignIn("third");
    damageFor(10, 1);
  }

  private void damageFor(long millis, long stepMillis) {
    for (long done = 0; done < millis; done += stepMillis) {
      world.clients().forEach(it -> corruption.damage(it.host()));
      world.run(stepMillis);
    }
  }

  private static Set<String> beliefs() throws IOException {
    Set<String> beliefs = new TreeSet<>();
    try (Stream<Path> files = Files.walk(SOURCES)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        BELIEF.matcher(Files.readString(file)).results().forEach(it -> beliefs.add(it.group(1)));
      }
    }
    return beliefs;
  }
}
