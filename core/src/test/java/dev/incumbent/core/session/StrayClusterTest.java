package dev.incumbent.core.session;

import static dev.incumbent.core.session.ClientRig.A;
import static dev.incumbent.core.session.ClientRig.B;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.election.CoordinatorHealth.State;
import dev.incumbent.election.Revocation;
import dev.incumbent.error.Failure;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.lease.LeaseTimings;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** S-11, the client's part: it does not keep leading on a cluster that its addresses outvote. */
final class StrayClusterTest {
  private static final String C = "127.0.0.1:3";
  private static final String D = "127.0.0.1:4";

  /** What answers at each address. The others are silent. */
  private final Map<String, ServerMessage.Welcome> nodes = new TreeMap<>();

  private final Set<Long> answered = new HashSet<>();
  private ClientRig rig = new ClientRig();

  @Test
  void s11_stopsLeadingImmediatelyAndSaysWhyOnce() {
    lead(A, B, C);
    serve(B, "other", "b", A, B, C);
    assertStillLeads();
    serve(C, "other", "c", A, B, C);
    run(2_500);
    assertThat(rig.acted(ClientAction.Stop.class)).isNotEmpty();
    int opens = rig.sent(ClientMessage.Open.class).size();
    run(60_000);
    assertThat(rig.sent(ClientMessage.Open.class)).as("sessions, on either cluster").hasSize(opens);
    assertThat(health().state()).isEqualTo(State.UNREACHABLE);
    assertThat(health().why()).contains("cluster own at [" + A + "]", "belong to cluster other");
    assertThat(rig.acted(ClientAction.Log.class))
        .filteredOn(it -> it.message().equals(health().why()))
        .hasSize(1);
  }

  @Test
  void s11_returnsToItsOwnClusterOnceTheMajorityIsSilent() {
    lead(A, B, C);
    serve(B, "other", "b");
    serve(C, "other", "c");
    nodes.remove(C);
    run(5_000);
    assertThat(health().state()).isEqualTo(State.UNREACHABLE);
    run(8_000);
    assertThat(health().state()).isEqualTo(State.AVAILABLE);
    assertThat(rig.sentTo(A, ClientMessage.Open.class)).isNotEmpty();
  }

  @Test
  void s11_halfIsNoMajority() {
    lead(A, B, C, D);
    serve(B, "other", "b");
    serve(C, "other", "c");
    assertStillLeads();
  }

  @Test
  void s11_twoOtherClustersDoNotAddUp() {
    lead(A, B, C);
    serve(B, "other", "b");
    serve(C, "third", "c");
    assertStillLeads();
  }

  @Test
  void s11_aliasesOfAnotherNodeCountOnce() {
    lead(A, B, C);
    serve(B, "other", "b");
    serve(C, "other", "b");
    assertStillLeads();
  }

  @Test
  void s11_aliasesOfTheStrayNodeNeitherConfirmNorProtectIt() {
    lead(A, B, C, D, "alias:1");
    serve(D, "own", "a", A);
    serve("alias:1", "own", "a", A);
    serve(B, "other", "b");
    serve(C, "other", "c");
    assertThat(rig.acted(ClientAction.Stop.class)).isNotEmpty();
  }

  @Test
  void s11_addressesOfItsOwnMembersDoNotCount() {
    lead(A, B, C);
    rig.receive(A, new ServerMessage.Welcome(1, "own", "a", List.of(A, B, D)));
    serve(B, "other", "b");
    serve(C, "other", "c");
    assertStillLeads();
  }

  @Test
  void s11_aConfirmedClusterSurvivesTheReuseOfItsOldAddresses() {
    lead(A, B, C);
    serve(B, "own", "old b", A);
    serve(C, "other", "c");
    rig.receive(B, new ServerMessage.Welcome(1, "other", "b", List.of()));
    assertStillLeads();
  }

  @Test
  void s11_aLaterSessionKeepsTheClusterOfItsClient() {
    rig =
        new ClientRig(
            settings(A, B, C)
                .withAdoption(new AdoptedCluster("own", true)::merge)
                .withLongerTtl(Duration.ofSeconds(30)),
            7);
    rig.campaign(1, Revocation.AFTER_LEASE);
    serve(B, "other", "b");
    serve(C, "other", "c");
    assertThat(rig.sent(ClientMessage.Attach.class)).isEmpty();
    serve(A, "own", "a", A);
    assertThat(rig.sentTo(A, ClientMessage.Open.class)).isNotEmpty();
  }

  private static ClientSettings settings(String... addresses) {
    return new ClientSettings(
        LeaseTimings.defaults(),
        "rig",
        List.of(addresses),
        OptionalLong.empty(),
        OptionalLong.empty());
  }

  /** Leads on A alone, with a leadership that would outlast a mere outage. */
  private void lead(String... addresses) {
    rig = new ClientRig(settings(addresses), 7);
    serve(A, "own", "a", A);
    var outages = new CandidacySettings.OutageSettings(60_000 * ClientRig.MILLI, List.of("db"));
    rig.tell(
        new ClientEvent.Campaign(
            1,
            ClientRig.operation(Revocation.AFTER_LEASE),
            new CandidacySettings(
                OptionalLong.empty(),
                true,
                0,
                OptionalLong.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.of(outages))));
    rig.open(A);
    rig.answer(A, rig.lastRequest(Operation.Campaign.class), new OperationResult.Done());
    rig.grant(1);
    rig.tell(new ClientEvent.Claimed(1, new FencingToken(1)));
    assertThat(rig.acted(ClientAction.Lead.class)).hasSize(1);
  }

  private void serve(String address, String cluster, String node, String... members) {
    nodes.put(address, new ServerMessage.Welcome(1, cluster, node, List.of(members)));
    nodes.forEach(this::greet);
  }

  /** Answers a new Hello as a node of any release does. */
  private void greet(String address, ServerMessage.Welcome welcome) {
    if (!answered.add(rig.connection(address))) {
      return;
    }
    String asked =
        rig.sentTo(address, ClientMessage.Hello.class)
            .getFirst()
            .cluster()
            .orElse(welcome.cluster());
    rig.receive(
        address,
        asked.equals(welcome.cluster())
            ? welcome
            : new ServerMessage.Refused(Failure.rejected("cluster", asked, welcome.cluster())));
    if (address.equals(A)) {
      rig.leads(A, 1);
    }
  }

  private void run(long millis) {
    for (long passed = 0; passed < millis; passed += 100) {
      rig.advance(100);
      nodes.forEach(this::greet);
      rig.acknowledge(A);
    }
  }

  private void assertStillLeads() {
    run(20_000);
    assertThat(rig.acted(ClientAction.Stop.class)).isEmpty();
    assertThat(health().state()).isEqualTo(State.AVAILABLE);
  }

  private ClientAction.Availability health() {
    List<ClientAction.Availability> all = rig.acted(ClientAction.Availability.class);
    return all.getLast();
  }
}
