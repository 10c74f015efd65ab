package dev.incumbent.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.codec.LogEntryCodec;
import dev.incumbent.core.node.HostConfig.HostLimits;
import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.LogEntry;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.Query;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.core.protocol.SessionEvent;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.OperatorAct;
import dev.incumbent.election.Revocation;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.session.SessionId;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ProposalQueueTest {
  private final HostHarness node = HostHarness.alone();

  @Test
  void submitsImmediatelyWhileFewAreInFlightAndThenBatches() {
    node.lead(1);
    TestClient client = TestClient.open(node, 1, 7, 1, 60_000);
    for (int i = 0; i < 20; i++) {
      node.receive(1, client.request(TestClient.campaign("e" + i)));
    }
    assertThat(node.submitted()).hasSize(4).allMatch(entry -> entry.commands().size() == 1);
    assertThat(node.count("queue.proposals")).isEqualTo(16);

    node.commit(1);

    assertThat(node.submitted()).hasSize(4);
    assertThat(node.submitted().get(3).commands()).hasSize(16);
    assertThat(node.count("queue.proposals")).isZero();
  }

  @Test
  void aBatchIsBoundedInCommands() {
    node.lead(1);
    for (int i = 0; i < 1_010; i++) {
      TestClient client = new TestClient(i);
      client.attach(node, i);
      node.receive(i, client.open(60_000));
    }

    node.commit(1);

    assertThat(node.submitted().get(3).commands()).hasSize(HostLimits.MAX_BATCH);
    node.commitAll(1);
    assertThat(node.machine().state().sessionCount()).isEqualTo(1_010);
  }

  @Test
  void defersANonUrgentProposalUntilTheNextEntryOrATimeout() {
    node.lead(1);
    TestClient client = TestClient.open(node, 1, 7, 1, 60_000);
    SessionEvent.Granted first = client.campaign(node, 1, 1, Revocation.AFTER_LEASE);
    Operation promoted = new Operation.ReportPromoted(first.election(), first.token());

    node.receive(1, client.request(promoted));
    assertThat(node.submitted()).isEmpty();
    node.receive(1, client.request(TestClient.campaign("e2")));
    assertThat(node.submitted()).singleElement().matches(entry -> entry.commands().size() == 2);

    node.commitAll(1);
    node.receive(1, client.request(promoted));
    node.advance(ProposalQueue.PATIENCE_MILLIS - 1);
    assertThat(node.submitted()).isEmpty();
    node.advance(1);
    assertThat(node.submitted()).hasSize(1);
  }

  @Test
  void defersAReleaseToTheNextEntryIfNoCandidateWaits() {
    node.lead(1);
    TestClient client = TestClient.open(node, 1, 7, 1, 60_000);
    SessionEvent.Granted grant = client.campaign(node, 1, 1, Revocation.AFTER_LEASE);

    node.receive(1, client.request(TestClient.release(grant)));
    assertThat(node.submitted()).isEmpty();
    node.receive(1, client.request(TestClient.campaign(Revocation.AFTER_LEASE)));

    assertThat(node.submitted()).singleElement().matches(entry -> entry.commands().size() == 2);
  }

  @Test
  void defersACampaignToTheNextEntryIfTheElectionIsHeld() {
    node.lead(1);
    TestClient holder = TestClient.open(node, 1, 7, 1, 60_000);
    holder.campaign(node, 1, 1, Revocation.AFTER_LEASE);
    TestClient next = TestClient.open(node, 1, 8, 2, 60_000);

    node.receive(2, next.request(TestClient.campaign(Revocation.AFTER_LEASE)));
    assertThat(node.submitted()).isEmpty();
    node.advance(ProposalQueue.PATIENCE_MILLIS);

    assertThat(node.submitted()).hasSize(1);
  }

  @Test
  void l4_submitsAReleaseImmediatelyIfACandidateWaits() {
    node.lead(1);
    TestClient holder = TestClient.open(node, 1, 7, 1, 60_000);
    SessionEvent.Granted grant = holder.campaign(node, 1, 1, Revocation.AFTER_LEASE);
    TestClient next = TestClient.open(node, 1, 8, 2, 60_000);
    node.receive(2, next.request(TestClient.campaign(Revocation.AFTER_LEASE)));
    node.advance(ProposalQueue.PATIENCE_MILLIS);
    node.commitAll(1);

    node.receive(1, holder.request(TestClient.release(grant)));

    assertThat(node.submitted()).hasSize(1);
  }

  @Test
  void aBatchIsBoundedInBytes() {
    node.lead(1);
    TestClient client = TestClient.open(node, 1, 7, 1, 60_000);
    SessionEvent.Granted grant = client.campaign(node, 1, 1, Revocation.AFTER_LEASE);
    for (int i = 0; i < 24; i++) {
      Operation put =
          new Operation.Put(
              grant.election(),
              grant.token(),
              grant.grant(),
              "key" + i,
              Bytes.copyOf(new byte[64 * 1024]),
              OptionalLong.empty());
      node.receive(1, client.request(put));
    }

    node.commitAll(1);

    assertThat(node.take(1, ServerMessage.Response.class)).hasSize(24);
    assertThat(node.largestBatch).as("commands of 64 KiB in 256 KiB").isEqualTo(3);
  }

  /** A larger entry is refused by the log, with the requests of everybody in it. */
  @ParameterizedTest
  @MethodSource("largeOperations")
  void anEntryIsBoundedInBytesWhateverIsAskedFor(Operation operation) {
    node.lead(1);
    TestClient client = TestClient.open(node, 1, 7, 1, 60_000);
    for (int i = 0; i < HostLimits.MAX_OUTSTANDING; i++) {
      node.receive(1, client.request(operation));
    }
    while (node.count("queue.proposals") > 0 || !node.submitted().isEmpty()) {
      node.advance(ProposalQueue.PATIENCE_MILLIS);
      node.commitAll(1);
    }

    assertThat(node.take(1, ServerMessage.Response.class)).hasSize(HostLimits.MAX_OUTSTANDING);
    int head = LogEntryCodec.encode(new LogEntry(1, 2, 1_000, List.of())).length;
    assertThat(node.largestEntryBytes)
        .isLessThanOrEqualTo(HostLimits.defaults().maxBatchBytes() + head + 1);
  }

  static List<Operation> largeOperations() {
    String longest = "n".repeat(255);
    ElectionName election = new ElectionName(longest);
    CandidateName candidate = new CandidateName(longest);
    FencingToken token = new FencingToken(1);
    Operation.Successor successor = new Operation.Successor(new SessionId(0, 8), candidate);
    return List.of(
        new Operation.UpdateMetadata(election, candidate, Bytes.copyOf(new byte[4 * 1024])),
        new Operation.Release(election, token, EndReason.RESIGNED, Optional.of(successor), longest),
        new Operation.RaiseFloor(election, token, 1, longest),
        new Operation.RequestHandover(election, candidate),
        new Operation.Prefer(election, candidate, Optional.of(token)),
        new Operation.Cancel(election, candidate),
        new Operation.Operate(election, new OperatorAct.RetireFence(longest)),
        new Operation.Delete(election, token, new GrantId(1, 1), longest, OptionalLong.empty()),
        new Operation.Put(
            election, token, new GrantId(1, 1), longest, Bytes.utf8("v"), OptionalLong.empty()));
  }

  @Test
  void everyEntryHasItsOwnName() {
    node.lead(1);
    node.connect(1);
    TreeSet<String> names = new TreeSet<>();
    for (int i = 0; i < 100; i++) {
      node.receive(1, new ClientMessage.Read(i, new Query.Key("k"), false));
      LogEntry entry = node.takeSubmitted();
      names.add(entry.randomHigh() + "/" + entry.randomLow());
      node.apply(1, entry);
    }

    assertThat(names).hasSize(100);
  }

  @Test
  void afterAFailureItPausesBeforeItSubmitsAgain() {
    node.lead(1);
    TestClient client = TestClient.open(node, 1, 7, 1, 60_000);
    node.receive(1, client.request(TestClient.campaign("e1")));
    node.fail(true);

    node.receive(1, client.request(TestClient.campaign("e2")));
    assertThat(node.submitted()).isEmpty();
    node.advance(ProposalQueue.PAUSE_MILLIS - 1);
    assertThat(node.submitted()).isEmpty();
    node.advance(1);

    assertThat(node.submitted()).hasSize(1);
  }

  @Test
  void anOpenWhoseEntryFailedIsSubmittedAgain() {
    node.lead(1);
    TestClient client = new TestClient(7);
    client.attach(node, 1);
    node.receive(1, client.open(5_000));

    node.fail(true);
    node.advance(ProposalQueue.PAUSE_MILLIS);
    node.commitAll(1);

    assertThat(node.take(1)).containsExactly(new ServerMessage.Opened(client.session, 1, 5_000, 0));
  }

  @Test
  void aQueuedOpenIsRefusedWhenTheQuorumIsLost() {
    node.lead(1);
    for (int i = 1; i <= 5; i++) {
      TestClient client = new TestClient(i);
      client.attach(node, i);
      node.receive(i, client.open(5_000));
    }

    node.on(new HostEvent.QuorumSeen(false));

    assertThat(node.take(4)).isEmpty();
    assertThat(node.take(5, ServerMessage.OpenRefused.class))
        .singleElement()
        .satisfies(
            refused -> assertThat(refused.failure().code()).isEqualTo(FailureCode.NO_QUORUM));
    assertThat(node.count("queue.proposals")).isZero();
  }

  @Test
  void theLeadersOwnCommandsSurviveALossOfQuorum() {
    node.lead(1);
    TestClient client = TestClient.open(node, 1, 7, 1, 5_000);
    for (int i = 0; i < 4; i++) {
      node.receive(1, client.request(TestClient.campaign("e" + i)));
    }
    node.advance(5_000);

    node.on(new HostEvent.QuorumSeen(false));
    node.on(new HostEvent.QuorumSeen(true));
    node.commitAll(1);

    assertThat(node.machine().state().sessionCount()).isZero();
  }
}
