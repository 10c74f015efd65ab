package dev.incumbent.gameday;

import dev.incumbent.election.ElectionView;
import dev.incumbent.election.NodeReport;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** The preconditions of every scenario. */
final class Preconditions {
  private Preconditions() {}

  static List<Precondition> of(InitialState survey, String version) {
    List<Precondition> checks = new ArrayList<>();
    checks.add(new Precondition("version", true, "this is " + version));
    checks.add(cluster(survey));
    checks.add(quorum(survey));
    checks.add(holder(survey));
    checks.add(standing(survey));
    checks.add(unblocked(survey));
    return checks;
  }

  private static Precondition cluster(InitialState survey) {
    List<String> ids =
        survey.nodes().stream()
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

  private static Precondition quorum(InitialState survey) {
    List<String> silent =
        survey.nodes().stream().filter(n -> n.view().isEmpty()).map(NodeReport::address).toList();
    boolean ok = survey.hasQuorum() && survey.leader().isPresent() && silent.isEmpty();
    String leader =
        survey
            .leader()
            .map(l -> "leader " + l.address() + ", term " + l.term())
            .orElse("no leader");
    return new Precondition(
        "quorum",
        ok,
        silent.isEmpty()
            ? survey.nodes().size() + " nodes, " + leader
            : leader + "; not responding: " + String.join(", ", silent));
  }

  private static Precondition holder(InitialState survey) {
    return survey
        .view()
        .holder()
        .map(
            h ->
                new Precondition(
                    "holder",
                    h.promoted() && h.withdrawn().isEmpty(),
                    "'"
                        + h.candidate()
                        + "' with token "
                        + h.token()
                        + ", "
                        + EnumWords.of(h.revocation())
                        + ", lease "
                        + h.ttlMillis()
                        + " ms"
                        + (h.promoted() ? "" : ", not promoted yet")
                        + (h.withdrawn().isEmpty() ? "" : ", already withdrawn")))
        .orElseGet(() -> new Precondition("holder", false, "the election has no leader"));
  }

  private static Precondition standing(InitialState survey) {
    List<ElectionView.Waiting> queue = survey.view().queue();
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

  private static Precondition unblocked(InitialState survey) {
    boolean blocked = survey.view().conditions().paused() || survey.view().conditions().heldOff();
    return new Precondition(
        "grants",
        !blocked,
        blocked
            ? "the election is paused or held off, so no successor would be elected"
            : "not held off");
  }
}
