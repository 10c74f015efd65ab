package dev.incumbent.gameday.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Conditions;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Elections;
import dev.incumbent.election.Revocation;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.gameday.observation.InitialState;
import dev.incumbent.gameday.observation.TimelineEvent;
import dev.incumbent.session.SessionId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class GameDayRulesTest {
  @Test
  void checksAnExpiryOnlyAgainstALeaseThatTheCoordinatorReported() {
    assertThat(leaseRuleForExpiryAfterOneSecond(900))
        .map(RuleResult::state)
        .contains(RuleResult.State.HELD);
    assertThat(leaseRuleForExpiryAfterOneSecond(1_100))
        .map(RuleResult::state)
        .contains(RuleResult.State.VIOLATED);
    assertThat(leaseRuleForExpiryAfterOneSecond(-1)).isEmpty();
  }

  @Test
  void everyReportedRuleHasItsTitleFromTheSpecification() throws Exception {
    List<String> spec = Files.readAllLines(Path.of("../../docs/spec.md"));
    List<String> rules = new ArrayList<>();
    try (Stream<Path> files = Files.walk(Path.of("src/main/java"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Pattern.compile("\"([A-Z]-\\d+)\"")
            .matcher(Files.readString(file))
            .results()
            .forEach(match -> rules.add(match.group(1)));
      }
    }
    assertThat(rules)
        .isNotEmpty()
        .allSatisfy(id ->
            assertThat(spec).contains("### " + id + " " + RuleResult.of(id, true, "").title()));
  }

  private static Optional<RuleResult> leaseRuleForExpiryAfterOneSecond(long leaseLeftMillis) {
    ElectionView.Holder holder =
        new ElectionView.Holder(
            new SessionId(1, 1),
            new CandidateName("a"),
            "host",
            Bytes.EMPTY,
            new FencingToken(7),
            new GrantId(1, 1),
            Revocation.AFTER_LEASE,
            true,
            Optional.empty(),
            0,
            5_000);
    ElectionView view =
        new ElectionView(
            new ElectionName("nightly"),
            Optional.of(holder),
            List.of(),
            List.of(),
            Conditions.NONE);
    InitialState initial =
        new InitialState(List.of(), 0, new Elections.Listed(view, leaseLeftMillis));
    TimelineEvent end =
        new TimelineEvent(1_000_000_000, TimelineEvent.Kind.ENDED, "a", 7, "expired");
    return GameDayRules.check(initial, List.of(end)).stream()
        .filter(it -> it.rule().equals("S-2"))
        .findFirst();
  }
}
