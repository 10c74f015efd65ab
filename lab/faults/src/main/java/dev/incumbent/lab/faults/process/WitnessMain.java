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
 * asks the nodes what they are, and asks for hand-overs; told {@code drain}, it reads what the
 * storage holds in the end.
 */
public final class WitnessMain {
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);
  private static final long PAUSE_MILLIS = 150;

  private WitnessMain() {}

  public static void main(String[] args) throws InterruptedException, SQLException {
    CollectorLine line = new CollectorLine();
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
    line.ready();
    var unused = coordinator.elections().observe(List.of(), grants(line));
    coordinator.elections().observe(List.of(), new EventWatcher(line));
    Thread nodes = new Thread(() -> watchNodes(coordinator, line), "faults-nodes");
    nodes.setDaemon(true);
    nodes.start();
    new HandoverRequester(line, coordinator.elections(), names(args[1]), names(args[2])).start();
    awaitDrain(line);
    if (ledger.isPresent()) {
      drain(ledger.get(), line);
    }
    drain(coordinator.store(), line);
    awaitDrain(line);
  }

  /** The ledger in the database at that URL; no answer of it takes for ever. */
  static LedgerTable ledger(String url) {
    return LedgerTable.at(
        url + "?user=postgres&connectTimeout=2&socketTimeout=5&tcpKeepAlive=true", "faults");
  }

  private static GrantObserver grants(CollectorLine line) {
    return new GrantObserver(
        new GrantObserver.Listener() {
          @Override
          public void granted(
              String election, FencingToken token, GrantId grant, String candidate) {
            line.tell("granted", election, token, grant, candidate);
          }

          @Override
          public void ended(String election, FencingToken token, GrantId grant, String reason) {
            line.tell("finished", election, token, grant, reason);
          }
        });
  }

  private static void awaitDrain(CollectorLine line) throws InterruptedException {
    while (!line.order().equals("drain")) {
      // Nothing else is asked of a witness.
    }
  }

  /** Waits for the database, and makes what the ledger takes. */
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
      } catch (SQLException e) {
        // It is still starting.
      }
      Thread.sleep(PAUSE_MILLIS);
    }
  }

  private static void drain(LedgerTable ledger, CollectorLine line) throws SQLException {
    ledger.read(
        (position, token, label) ->
            line.tell(
                "committed", LedgerTable.STORAGE, LedgerTask.ELECTION, position, token, label));
  }

  private static List<CandidateName> names(String list) {
    return Arrays.stream(list.split(",")).map(CandidateName::new).toList();
  }

  private static void watchNodes(Coordinator coordinator, CollectorLine line) {
    try {
      while (true) {
        for (NodeReport report : coordinator.nodes()) {
          report.view().ifPresent(view -> tell(view, line));
        }
        Thread.sleep(PAUSE_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** A node that has not joined its group again yet is in no term. */
  private static void tell(NodeView view, CollectorLine line) {
    if (view.role() == NodeView.Role.FORMING) {
      return;
    }
    boolean leads = view.role() == NodeView.Role.LEADER;
    line.tell("node", view.address(), view.term(), leads, leads && view.ready());
  }

  private static void drainRegisters(Registers registers) throws InterruptedException {
    for (String register : Registers.NAMES) {
      while (registers.read(register).isEmpty()) {
        Thread.sleep(PAUSE_MILLIS);
      }
    }
  }

  private static void drain(FencedStore store, CollectorLine line) throws InterruptedException {
    drainRegisters(new Registers(store, line));
    while (true) {
      try {
        Optional<FencedStore.Stored> stored =
            store.get(CounterTask.KEY, Freshness.LINEARIZABLE).join().value();
        stored.ifPresent(
            s ->
                line.tell(
                    "committed",
                    CounterTask.STORAGE,
                    s.election(),
                    s.version(),
                    s.token(),
                    s.value().toUtf8()));
        line.tell("drained");
        return;
      } catch (CompletionException e) {
        Thread.sleep(PAUSE_MILLIS);
      }
    }
  }
}
