package dev.incumbent.gameday.check;

import dev.incumbent.election.ElectionView;
import dev.incumbent.election.NodeReport;
import dev.incumbent.gameday.observation.EnumNames;
import dev.incumbent.gameday.observation.InitialState;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** The preconditions of every scenario. */
public final class Preconditions {
  private Preconditions() {}

  public static List<Precondition> of(InitialState initial, String version) {
    List<Precondition> checks = new ArrayList<>();
    checks.add(new Precondition("version", true, "this is " + version));
    checks.add(cluster(initial));
    checks.add(quorum(initial));
    checks.add(holder(initial));
    checks.add(standby(initial));
    checks.add(unblocked(initial));
    return checks;
  }

  private static Precondition cluster(InitialState initial) {
    List<String> ids =
        initial.nodes().stream()
            .flatMap(n -> n.view().stream())
            .map(v -> v.cluster())
            .distinct()
            .toList();
    return new Precondition(
        "cluster",
        ids.size() <= 1,
        ids.size() <= 1
            ? "id " + String.join("", ids)
            : "the nodes belong to several clusters: " + String.join(", ", ids));
  }

  private static Precondition quorum(InitialState initial) {
    List<String> unresponsive =
        initial.nodes().stream().filter(n -> n.view().isEmpty()).map(NodeReport::address).toList();
    boolean ok = initial.hasQuorum() && initial.leader().isPresent() && unresponsive.isEmpty();
    String leader =
        initial
            .leader()
            .map(l -> "leader " + l.address() + ", term " + l.term())
            .orElse("no leader");
    return new Precondition(
        "quorum",
        ok,
        unresponsive.isEmpty()
            ? "nodes: " + initial.nodes().size() + ", " + leader
            : leader + "; not responding: " + String.join(", ", unresponsive));
  }

  private static Precondition holder(InitialState initial) {
    return initial
        .view()
        .holder()
        .map(h ->
            new Precondition(
                "holder",
                h.promoted() && h.withdrawn().isEmpty(),
                "'"
                    + h.candidate()
                    + "' with token "
                    + h.token()
                    + ", "
                    + EnumNames.of(h.revocation())
                    + ", lease "
                    + h.ttlMillis()
                    + " ms"
                    + (h.promoted() ? "" : ", not promoted yet")
                    + (h.withdrawn().isEmpty() ? "" : ", already withdrawn")))
        .orElseGet(() -> new Precondition("holder", false, "the election has no leader"));
  }

  private static Precondition standby(InitialState initial) {
    List<ElectionView.Waiting> queue = initial.view().queue();
    return new Precondition(
        "standing",
        !queue.isEmpty(),
        queue.isEmpty()
            ? "there is no other candidate: start a second one first"
            : queue.stream()
                .limit(10)
                .map(w -> "'" + w.candidate() + "'")
                .collect(Collectors.joining(", ")));
  }

  private static Precondition unblocked(InitialState initial) {
    boolean blocked = initial.view().conditions().paused() || initial.view().conditions().heldOff();
    return new Precondition(
        "grants",
        !blocked,
        blocked
            ? "the election is paused or held off, so no successor would be elected"
            : "not held off");
  }
}
