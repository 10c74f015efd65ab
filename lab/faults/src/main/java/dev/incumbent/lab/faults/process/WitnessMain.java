package dev.incumbent.lab.faults.process;

import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.FencedStore;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.NodeReport;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.fencing.TokenSpace;
import dev.incumbent.lab.harness.GrantObserver;
import dev.incumbent.lab.harness.LedgerTable;
import dev.incumbent.session.NodeView;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;

/**
 * The witness's process: {@code URI CANDIDATE,… RUNNER,… [DATABASE]}. It observes the elections,
 * polls the nodes' status, and requests handovers. On the command {@code drain}, it reads the
 * stores' final contents.
 */
public final class WitnessMain {
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);
  private static final long PAUSE_MILLIS = 150;

  private WitnessMain() {}

  public static void main(String[] args) throws InterruptedException, SQLException {
    RecorderChannel channel = new RecorderChannel();
    Coordinator coordinator =
        Coordinators.connect(
            args[0],
            new ClientConfig(
                ClientConfig.of("witness").timings(), "witness", Optional.of(CALL_TIMEOUT)));
    Optional<LedgerTable> ledger =
        args.length > 3 ? Optional.of(ledger(args[3])) : Optional.empty();
    if (ledger.isPresent()) {
      create(ledger.get(), coordinator);
    }
    channel.ready();
    var _ = coordinator.elections().observe(List.of(), grants(channel));
    coordinator.elections().observe(List.of(), new EventWatcher(channel));
    Thread nodes = new Thread(() -> watchNodes(coordinator, channel), "faults-nodes");
    nodes.setDaemon(true);
    nodes.start();
    new HandoverRequester(channel, coordinator.elections(), names(args[1]), names(args[2])).start();
    awaitDrain(channel);
    if (ledger.isPresent()) {
      drain(ledger.get(), channel);
    }
    drain(coordinator.store(), channel);
    awaitDrain(channel);
  }

  /** Returns the ledger in the database at a URL, with timeouts on every call. */
  static LedgerTable ledger(String url) {
    return LedgerTable.at(
        url + "?user=postgres&connectTimeout=2&socketTimeout=5&tcpKeepAlive=true", "faults");
  }

  private static GrantObserver grants(RecorderChannel channel) {
    return new GrantObserver(
        new GrantObserver.Listener() {
          @Override
          public void granted(
              String election, FencingToken token, GrantId grant, String candidate) {
            channel.report("granted", election, token, grant, candidate);
          }

          @Override
          public void ended(String election, FencingToken token, GrantId grant, String reason) {
            channel.report("finished", election, token, grant, reason);
          }
        });
  }

  private static void awaitDrain(RecorderChannel channel) throws InterruptedException {
    while (!channel.nextCommand().equals("drain")) {
      // The witness has no other commands.
    }
  }

  /** Waits for the database and creates the ledger's tables. */
  private static void create(LedgerTable ledger, Coordinator coordinator)
      throws InterruptedException {
    while (true) {
      Optional<NodeView> node =
          coordinator.nodes().stream().flatMap(r -> r.view().stream()).findFirst();
      try {
        if (node.isPresent()) {
          ledger.create(new TokenSpace(node.get().cluster(), LedgerTask.ELECTION));
          return;
        }
      } catch (SQLException _) {
        // The database is still starting.
      }
      Thread.sleep(PAUSE_MILLIS);
    }
  }

  private static void drain(LedgerTable ledger, RecorderChannel channel) throws SQLException {
    ledger.read((position, token, label) ->
        channel.report(
            "committed", LedgerTable.STORAGE, LedgerTask.ELECTION, position, token, label));
  }

  private static List<CandidateName> names(String list) {
    return Arrays.stream(list.split(",")).map(CandidateName::new).toList();
  }

  private static void watchNodes(Coordinator coordinator, RecorderChannel channel) {
    try {
      while (true) {
        for (NodeReport report : coordinator.nodes()) {
          report.view().ifPresent(view -> reportStatus(view, channel));
        }
        Thread.sleep(PAUSE_MILLIS);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** A node that has not rejoined its Raft group yet has no term to report. */
  private static void reportStatus(NodeView view, RecorderChannel channel) {
    if (view.role() == NodeView.Role.FORMING) {
      return;
    }
    boolean leads = view.role() == NodeView.Role.LEADER;
    channel.report("node", view.address(), view.term(), leads, leads && view.ready());
  }

  private static void drainRegisters(Registers registers) throws InterruptedException {
    for (String register : Registers.NAMES) {
      while (registers.read(register).isEmpty()) {
        Thread.sleep(PAUSE_MILLIS);
      }
    }
  }

  private static void drain(FencedStore store, RecorderChannel channel)
      throws InterruptedException {
    drainRegisters(new Registers(store, channel));
    while (true) {
      try {
        Optional<FencedStore.Stored> stored =
            store.get(CounterTask.KEY, Freshness.LINEARIZABLE).join().value();
        stored.ifPresent(s ->
            channel.report(
                "committed",
                CounterTask.STORAGE,
                s.election(),
                s.version(),
                s.token(),
                s.value().toUtf8()));
        channel.report("drained");
        return;
      } catch (CompletionException _) {
        Thread.sleep(PAUSE_MILLIS);
      }
    }
  }
}
