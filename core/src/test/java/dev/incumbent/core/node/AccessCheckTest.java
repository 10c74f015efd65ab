package dev.incumbent.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.access.Permission;
import dev.incumbent.core.access.Principal;
import dev.incumbent.core.access.SessionOwner;
import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.Query;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.core.protocol.SessionEvent;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.OperatorAct;
import dev.incumbent.election.Revocation;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.session.SessionId;
import java.util.List;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** S-13 in the schedules that a real cluster does not produce on demand. */
class AccessCheckTest {
  private static final ElectionName ORDERS = new ElectionName("orders");
  private static final ElectionName BILLING = new ElectionName("billing");
  private static final Principal ANNA = principal("anna", Permission.lead("orders"));
  private static final Principal BERT = principal("bert", Permission.lead("billing"));
  private static final Principal ADMIN = principal("admin", Permission.ADMIN);

  private final HostHarness node = HostHarness.alone();
  private final SplittableRandom random = new SplittableRandom(1);
  private long streams;

  private static Principal principal(String name, Permission... permissions) {
    return new Principal(name, List.of(permissions));
  }

  @BeforeEach
  void lead() {
    node.lead(1);
    node.commitAll(1);
  }

  @Test
  void noOtherNameAttachesToASessionOrClosesIt() {
    Client anna = open(ANNA);
    anna.lead(ORDERS);

    for (Principal other : List.of(BERT, ADMIN, principal("node", Permission.NODE))) {
      Client intruder = new Client(other, anna.session);
      node.receive(intruder.stream, new ClientMessage.Close(anna.session));

      assertThat(node.take(intruder.stream))
          .singleElement()
          .isInstanceOf(ServerMessage.Refused.class);
      assertThat(node.closedStreams()).contains(intruder.stream);
    }
    Client bert = open(BERT);
    node.receive(bert.stream, new ClientMessage.Close(anna.session));

    assertThat(node.submitted()).isEmpty();
    node.receive(anna.stream, new ClientMessage.Renew(anna.session, 2, 1));
    node.advance(1_000);
    node.commitAll(1);
    assertThat(node.take(anna.stream, ServerMessage.Renewed.class)).hasSize(1);
  }

  @Test
  void followerThatNeverSawTheSessionRejectsAnotherName() {
    HostHarness follower = HostHarness.ofThree("b");
    follower.follow("a", 1);
    follower.connect(1, BERT);

    follower.receive(1, new ClientMessage.Attach(newSession(ANNA), 1_000, 0));

    assertThat(follower.closedStreams()).containsExactly(1L);
  }

  @Test
  void noCredentialAdoptsASessionFromBeforeTls() {
    Client plain = open(Principal.UNAUTHENTICATED);

    assertThat(node.closedStreams()).isEmpty();
    long stream = new Client(ADMIN, plain.session).stream;
    assertThat(node.closedStreams()).containsExactly(stream);
  }

  @Test
  void reissuedCredentialKeepsItsSessionAndCanAlwaysLeave() {
    Client before = open(ANNA);
    SessionEvent.Granted grant = before.lead(ORDERS);
    Client after = new Client(principal("anna", Permission.OBSERVE), before.session);

    // The campaign's stored reply, and then a new request.
    assertThat(after.isDenied(TestClient.campaign(ORDERS, Revocation.AFTER_LEASE))).isFalse();
    assertThat(after.isDenied(put(grant))).isTrue();
    assertThat(after.isDenied(TestClient.release(grant))).isFalse();

    assertThat(view(ORDERS).holder()).isEmpty();
    assertThat(after.isDenied(TestClient.campaign(ORDERS, Revocation.AFTER_LEASE))).isTrue();
  }

  @Test
  void tokenAndGrantOfAnotherElectionAllowNothing() {
    SessionEvent.Granted grant = open(ANNA).lead(ORDERS);
    Client bert = open(BERT);
    long index = node.machine().state().index();

    assertThat(bert.isDenied(put(grant))).isTrue();
    assertThat(bert.isDenied(TestClient.release(grant))).isTrue();
    assertThat(node.machine().state().index()).isEqualTo(index);
  }

  @Test
  void onlyTheLeaderHandsOverWithoutTheOperatePermission() {
    Client leader = open(ANNA);
    leader.lead(ORDERS);
    Operation handover = new Operation.RequestHandover(ORDERS, new CandidateName("next"));

    assertThat(open(ANNA).isDenied(handover)).isTrue();
    assertThat(leader.isDenied(handover)).isFalse();
  }

  @Test
  void aLeaderRevokesOnlyItsOwnTokenWithoutTheOperatePermission() {
    Client leader = open(ANNA);
    FencingToken token = leader.lead(ORDERS).token();

    assertThat(open(ANNA).isDenied(new Operation.Revoke(ORDERS, token))).isTrue();
    assertThat(leader.isDenied(new Operation.Revoke(ORDERS, new FencingToken(token.value() + 1))))
        .isTrue();
    assertThat(leader.isDenied(new Operation.Revoke(ORDERS, token))).isFalse();
  }

  @Test
  void keyThatAnotherElectionCreatesWhileAReadWaitsIsNotRevealed() {
    Client anna = open(ANNA);
    SessionEvent.Granted grant = anna.lead(ORDERS);
    Client bert = open(BERT);
    bert.lead(BILLING);

    node.receive(anna.stream, new ClientMessage.Request(anna.session, 2, 0, put(grant)));
    node.receive(bert.stream, new ClientMessage.Read(1, new Query.Key("k"), false));
    node.commitAll(1);

    assertThat(node.take(bert.stream))
        .containsExactly(
            new ServerMessage.ReadFailed(1, Permission.lead("orders").deniedTo("bert")));
  }

  @Test
  void observerWritesNothingToTheLog() {
    Principal observer = principal("dashboard", Permission.OBSERVE);
    Client client = new Client(observer, newSession(observer));

    node.receive(client.stream, new ClientMessage.Open(client.session, 1, 5_000, "x"));
    node.receive(client.stream, new ClientMessage.Close(client.session));

    assertThat(node.submitted()).isEmpty();
    assertThat(node.take(client.stream))
        .hasExactlyElementsOfTypes(
            ServerMessage.OpenRefused.class, ServerMessage.SessionGone.class);
  }

  @Test
  void labelCannotForgeTheNameInANote() {
    open(ANNA).lead(ORDERS);

    open(principal("ops", Permission.operate("orders")))
        .isDenied(new Operation.Operate(ORDERS, new OperatorAct.Pause()));
    open(Principal.UNAUTHENTICATED)
        .isDenied(new Operation.Operate(ORDERS, new OperatorAct.Resume()));

    assertThat(view(ORDERS).conditions().notes())
        .map(note -> note.by())
        .containsExactlyInAnyOrder("CN=ops (CN=admin)", "unauthenticated (CN=admin)");
  }

  private ElectionView view(ElectionName election) {
    return node.machine().state().election(election).orElseThrow();
  }

  private static Operation put(SessionEvent.Granted grant) {
    return new Operation.Put(
        grant.election(), grant.token(), grant.grant(), "k", Bytes.utf8("v"), OptionalLong.empty());
  }

  private SessionId newSession(Principal principal) {
    return new SessionOwner(principal.name()).newSession(random::nextLong);
  }

  private Client open(Principal principal) {
    Client client = new Client(principal, newSession(principal));
    node.receive(client.stream, new ClientMessage.Open(client.session, 1, 5_000, "CN=admin"));
    node.commitAll(1);
    assertThat(node.take(client.stream, ServerMessage.Opened.class)).hasSize(1);
    return client;
  }

  /** A stream that attaches to a session, with a higher number than any stream before it. */
  private final class Client {
    final long stream = ++streams;
    final SessionId session;
    long sequence;

    Client(Principal principal, SessionId session) {
      this.session = session;
      node.connect(stream, principal);
      node.receive(stream, new ClientMessage.Attach(session, stream, 0));
    }

    List<ServerMessage> request(Operation operation) {
      node.take(stream);
      node.receive(stream, new ClientMessage.Request(session, ++sequence, 0, operation));
      node.advance(200);
      node.commitAll(1);
      return node.take(stream);
    }

    boolean isDenied(Operation operation) {
      List<ServerMessage> replies = request(operation);
      assertThat(replies).isNotEmpty();
      return replies.getFirst() instanceof ServerMessage.RequestRefused refused
          && refused.failure().isPermissionDenied();
    }

    SessionEvent.Granted lead(ElectionName election) {
      return request(TestClient.campaign(election, Revocation.AFTER_LEASE)).stream()
          .filter(ServerMessage.Event.class::isInstance)
          .map(message -> (SessionEvent.Granted) ((ServerMessage.Event) message).event())
          .findFirst()
          .orElseThrow();
    }
  }
}
