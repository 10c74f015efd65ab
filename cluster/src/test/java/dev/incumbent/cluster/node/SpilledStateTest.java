package dev.incumbent.cluster.node;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.machine.Backup;
import dev.incumbent.core.machine.CoordinatorStateMachine;
import dev.incumbent.core.machine.SnapshotCodec;
import dev.incumbent.core.machine.StateConfig;
import dev.incumbent.core.protocol.Command;
import dev.incumbent.core.protocol.LogEntry;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Revocation;
import dev.incumbent.session.SessionId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SpilledStateTest {
  private static final StateConfig NEARLY_FULL =
      new StateConfig(4, Duration.ofMinutes(1), new StateConfig.Bounds(9, 9, 9, 9, 300, 1_024));
  private static final SessionId SESSION = new SessionId(0, 1);
  private static final ElectionName ORDERS = new ElectionName("orders");
  private static final Backup.Origin ORIGIN = new Backup.Origin("c", 1);

  @TempDir Path directory;

  private final CoordinatorStateMachine node = new CoordinatorStateMachine(NEARLY_FULL);
  private final List<OperationResult> results = new ArrayList<>();
  private final Random random = new Random(1);
  private long sequence;

  @Test
  void writesTheSameBackupAsANodeThatRejectsWritesAtItsLimit() throws IOException {
    lead();
    for (int i = 0; i < 20; i++) {
      apply(randomWrites());
    }
    ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
    node.state().writeSnapshot(snapshot);

    try (FileChannel scratch = FileChannel.open(directory.resolve("s"), CREATE, READ, WRITE)) {
      SpilledState spilled = new SpilledState(NEARLY_FULL, scratch);
      spilled.restore(values ->
          SnapshotCodec.read(
              new ByteArrayInputStream(snapshot.toByteArray()), NEARLY_FULL, values));
      for (int i = 0; i < 300; i++) {
        LogEntry entry = apply(randomWrites());
        spilled.apply(1, node.state().index(), entry);

        ByteArrayOutputStream expected = new ByteArrayOutputStream();
        node.state().writeBackup(ORIGIN, expected);
        ByteArrayOutputStream actual = new ByteArrayOutputStream();
        spilled.writeBackup(ORIGIN, actual);
        assertThat(actual.toByteArray()).isEqualTo(expected.toByteArray());
      }
    }
    assertThat(results)
        .anyMatch(OperationResult.Written.class::isInstance)
        .anyMatch(it -> it.toString().contains("stored bytes"));
  }

  private void lead() {
    Operation campaign =
        new Operation.Campaign(
            ORDERS,
            new CandidateName("me"),
            0,
            Revocation.AFTER_LEASE,
            List.of(),
            "here",
            Bytes.EMPTY,
            false,
            0);
    apply(List.of(new Command.OpenSession(SESSION, 5_000, "test"), request(campaign)));
  }

  private List<Command> randomWrites() {
    return Stream.generate(this::randomWrite)
        .limit(1 + random.nextInt(4))
        .map(this::request)
        .toList();
  }

  private Operation randomWrite() {
    ElectionView.Holder holder = node.state().election(ORDERS).orElseThrow().holder().orElseThrow();
    String key = "k" + random.nextInt(6);
    byte[] value = new byte[random.nextInt(150)];
    random.nextBytes(value);
    return random.nextInt(6) == 0
        ? new Operation.Delete(ORDERS, holder.token(), holder.grant(), key, OptionalLong.empty())
        : new Operation.Put(
            ORDERS, holder.token(), holder.grant(), key, Bytes.copyOf(value), OptionalLong.empty());
  }

  private Command request(Operation operation) {
    sequence++;
    return new Command.Sequenced(SESSION, sequence, Math.max(0, sequence - 16), operation);
  }

  private LogEntry apply(List<Command> commands) {
    LogEntry entry = new LogEntry(1, 2, 3, commands);
    results.addAll(node.apply(1, node.state().index() + 1, entry).results());
    return entry;
  }
}
