package dev.incumbent.kit.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.FencedStore;
import dev.incumbent.election.FencedStore.Writer;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.kit.coordinator.CoordinatorUnderTest.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.opentest4j.TestAbortedException;

/**
 * The conformance tests for a coordinator. Extend this class, return your backend from {@link
 * #backend()}, and run it with JUnit 5.
 *
 * <pre>
 * class MyCoordinatorTest extends CoordinatorKit {
 *   &#64;Override
 *   protected CoordinatorUnderTest backend() {
 *     return CoordinatorUnderTest.of(Duration.ofSeconds(1), SERVER::connect).cutBy(SERVER::cut);
 *   }
 * }
 * </pre>
 *
 * <p>The checks use only the public API. They cover S-1, S-2 and S-4 to S-7; S-3, S-9 and S-10
 * where declared; C-1 to C-4; L-1 (including {@code ON_SUSPICION}, where the capabilities declare
 * it), L-4 and L-6's overdue requests; the candidate options (priority, preference, health, tenure,
 * metadata, lock delay); and operator actions. Each check's name starts with its rule or subject.
 * Checks cannot be overridden. If the backend does not support a fault, omit it from the {@link
 * CoordinatorUnderTest}, and the checks that need it are reported as skipped.
 *
 * <p>Not covered: durability (S-8), clock drift (the bound in S-2 is arithmetic, which the core
 * module's tests cover), and interleavings that only a simulation reaches.
 *
 * <p>Timing: the checks do not sleep. They wait up to {@link CoordinatorUnderTest#patience} for
 * expected events, and watch for forbidden ones for 300 ms. Only checks that cut off a client or
 * overrun a drain wait for the short lease to expire, at most three times.
 *
 * <p>Threads: with {@link SideBySide}, checks run concurrently unless they need the backend
 * exclusively.
 *
 * <p>The checks wait for conditions instead of notifications, so a polling coordinator passes too.
 * Test what is specific to your technology, such as failover, isolation levels and pools, beside
 * them.
 */
@ResourceLock(providers = BackendUse.class)
public abstract class CoordinatorKit extends RevocationChecks {
  private static final int CHANGES = 20;

  /** Writes sent before, during and after a disconnection are each applied at most once. */
  @Test
  public final void s9_changesThroughABrokenWireTakeEffectOnce() throws Exception {
    Coordinator client = clientWithValues();
    Leadership held = lead(client, contender("writing"));
    List<CompletableFuture<Long>> changes = writeAcrossADisconnection(client, Writer.of(held));
    long done = 0;
    long unknown = 0;
    for (CompletableFuture<Long> change : changes) {
      Optional<IncumbentException> failure = failure(change);
      done += failure.isEmpty() ? 1 : 0;
      unknown += failure.filter(f -> !f.code().surelyNotApplied()).isPresent() ? 1 : 0;
    }
    assertThat(version(client)).as("changes that took effect").isBetween(done, done + unknown);
    assertThat(done).as("changes that were acknowledged").isPositive();
  }

  /** The key-value store rejects a former leader's writes, with or without a successor. */
  @Test
  public final void s3_formerLeaderWritesNothing() throws Exception {
    Coordinator client = clientWithValues();
    Contender first = contender("first");
    Candidacy candidacy = campaign(client, first);
    Writer former = Writer.of(awaitLead(first, 1));
    request("a write of the leader", () -> put(client, former, "while leading"));
    await("the call to close()", runAsync(candidacy::close));
    assertThat(failure(put(client, former, "after its end")))
        .as("a write while there is no leader")
        .isPresent();
    lead(client, contender("second"));
    assertThat(failure(put(client, former, "late")))
        .as("a write while another candidate leads")
        .isPresent();
    assertThat(stored(client).orElseThrow().value()).isEqualTo(Bytes.utf8("while leading"));
  }

  @Test
  public final void values_changeOnlyAtTheExpectedVersion() throws Exception {
    Coordinator client = clientWithValues();
    Writer writer = Writer.of(lead(client, contender("writing")));
    assertThat(request("a first write", () -> putIf(client, writer, "first", 0))).isEqualTo(1);
    assertThat(failure(putIf(client, writer, "first again", 0)).map(IncumbentException::code))
        .contains(FailureCode.COMPARE_FAILED);
    assertThat(request("a second write", () -> putIf(client, writer, "second", 1))).isEqualTo(2);
    assertThat(stored(client).orElseThrow().value()).isEqualTo(Bytes.utf8("second"));
  }

  @Test
  public final void values_areGoneOnceDeleted() throws Exception {
    Coordinator client = clientWithValues();
    Writer writer = Writer.of(lead(client, contender("writing")));
    request("a write", () -> put(client, writer, "value"));
    request("a deletion", () -> client.store().delete(writer, key(), OptionalLong.empty()));
    assertThat(stored(client)).isEmpty();
  }

  /** Sends half of the writes, then one while the client is cut off, then the other half. */
  private List<CompletableFuture<Long>> writeAcrossADisconnection(Coordinator client, Writer writer)
      throws Exception {
    List<CompletableFuture<Long>> changes = new ArrayList<>();
    for (int i = 0; i < CHANGES / 2; i++) {
      changes.add(put(client, writer, "before " + i));
    }
    Step reconnect = cut(client);
    CompletableFuture<Long> stuck = put(client, writer, "cut");
    watchFor(stuck::isDone);
    changes.add(stuck);
    heal(reconnect);
    for (int i = 0; i < CHANGES / 2; i++) {
      changes.add(put(client, writer, "after " + i));
    }
    return changes;
  }

  private CompletableFuture<Long> put(Coordinator client, Writer writer, String text) {
    return put(client, writer, text, OptionalLong.empty());
  }

  private CompletableFuture<Long> putIf(
      Coordinator client, Writer writer, String text, long version) {
    return put(client, writer, text, OptionalLong.of(version));
  }

  private CompletableFuture<Long> put(
      Coordinator client, Writer writer, String text, OptionalLong ifVersion) {
    return call("a write", () -> client.store().put(writer, key(), Bytes.utf8(text), ifVersion));
  }

  /** Returns the version of this check's key, which is the number of writes applied to it. */
  private long version(Coordinator client) {
    return stored(client).map(FencedStore.Stored::version).orElse(0L);
  }

  private Optional<FencedStore.Stored> stored(Coordinator client) {
    return request("a read", () -> client.store().get(key(), Freshness.LINEARIZABLE)).value();
  }

  private String key() {
    return election().value();
  }

  private Optional<IncumbentException> failure(CompletableFuture<?> change) {
    try {
      await("a change", change);
      return Optional.empty();
    } catch (IncumbentException e) {
      return Optional.of(e);
    }
  }

  private Coordinator clientWithValues() throws Exception {
    Coordinator client = client("one");
    if (!client.capabilities().keepsValues()) {
      throw new TestAbortedException("skipped for a coordinator without a key-value store");
    }
    return client;
  }
}
