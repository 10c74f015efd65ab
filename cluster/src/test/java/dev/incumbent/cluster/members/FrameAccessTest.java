package dev.incumbent.cluster.members;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.certs.CertificateAuthority;
import dev.incumbent.certs.KeyedCertificate;
import dev.incumbent.certs.Validity;
import dev.incumbent.client.store.PemBundle;
import dev.incumbent.cluster.folder.Address;
import dev.incumbent.cluster.folder.FormedCluster;
import dev.incumbent.cluster.folder.RandomId;
import dev.incumbent.cluster.node.Node;
import dev.incumbent.cluster.node.NodeConfig;
import dev.incumbent.cluster.wire.RawStream;
import dev.incumbent.cluster.wire.WireService;
import dev.incumbent.codec.Bytes;
import dev.incumbent.core.access.SessionOwner;
import dev.incumbent.core.codec.WireFormat;
import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.Query;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.FencedStore;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.OperatorAct;
import dev.incumbent.election.Revocation;
import dev.incumbent.error.Failure;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.hosts.Ports;
import dev.incumbent.session.SessionId;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import dev.incumbent.testing.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** S-13: every kind of request on every service of the client port, with every credential. */
@Tag("cluster")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class FrameAccessTest {
  private static final List<String> NODES = List.of("node");
  private static final List<String> ADMINS = List.of("node", "admin");
  private static final List<String> LEADERS = List.of("node", "admin", "lead");
  private static final List<String> OPERATORS = List.of("node", "admin", "operate");
  private static final List<String> KEY_READERS = List.of("node", "admin", "lead", "operate");
  private static final List<String> WRITERS = List.of("node", "admin", "lead", "operate", "other");
  private static final List<String> ALL =
      List.of("node", "admin", "lead", "operate", "other", "observe");
  private static final List<String> UNTRUSTED =
      List.of("wrong-ca", "expired", "revoked", "no-certificate", "plain");

  private static final ElectionName ORDERS = new ElectionName("orders/eu");
  private static final CandidateName SOMEONE = new CandidateName("someone");
  private static final FencingToken TOKEN = new FencingToken(999);
  private static final GrantId GRANT = new GrantId(1, 2);
  private static final ClientMessage HELLO =
      new ClientMessage.Hello(WireFormat.VERSION, Optional.empty());
  private static final long LAST_READ = 99;

  private enum Outcome {
    ALLOWED,
    DENIED,
    DISCONNECTED
  }

  /** One kind of request, and the credentials that may send it. */
  private record Row(Class<?> kind, List<String> allowed, Function<SessionId, Object> request) {}

  private final List<Integer> ports = Ports.free(2);
  private final Map<String, SocketFactory> credentials = new LinkedHashMap<>();
  private final SplittableRandom random = new SplittableRandom(1);
  private Node node;
  private Coordinator anna;
  private Leadership leadership;
  private FormedCluster group;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    CertificateAuthority ca = CertificateAuthority.create();
    KeyedCertificate nodeKey = ca.issue("node", "incumbent:node");
    issueCredentials(ca);
    add(ca, "node", ca.credential(nodeKey));
    String address = "127.0.0.1:" + ports.get(0);
    node =
        Node.start(
            NodeConfig.of(address, directory.resolve("data"))
                .peers(address)
                .raftPort(ports.get(1))
                .bootstrap(true)
                .credential(
                    Files.writeString(directory.resolve("node.pem"), ca.credential(nodeKey)))
                .build());
    assertThat(node.awaitReady(Duration.ofMinutes(1))).isTrue();
    String pem = ca.credential(ca.issue("anna", "incumbent:lead:orders/"));
    lead(node.uri() + "?credential=" + Files.writeString(directory.resolve("anna.pem"), pem));
    try (RawStream stream = open("node", WireService.MEMBERS)) {
      stream.send(MemberCodec.encode(new MemberMessage.Probe(Optional.empty())));
      group = ((MemberMessage.Identity) MemberCodec.decode(stream.next().get())).group().get();
    }
  }

  private void issueCredentials(CertificateAuthority ca) throws Exception {
    Map<String, List<String>> uris =
        Map.of(
            "admin", List.of("incumbent:admin"),
            "lead", List.of("incumbent:lead:orders/"),
            "operate", List.of("incumbent:operate:orders/"),
            "other", List.of("incumbent:lead:order", "incumbent:operate:orders/us"),
            "observe", List.of("incumbent:observe"),
            "nothing", List.of("spiffe://example.org/admin"),
            "revoked", List.of("incumbent:node"));
    for (var entry : uris.entrySet()) {
      String[] permissions = entry.getValue().toArray(String[]::new);
      add(ca, entry.getKey(), ca.credential(ca.issue(entry.getKey(), permissions)));
    }
    ca.revoke("revoked");
    Validity past = Validity.of(Duration.ofHours(-1));
    add(ca, "expired", ca.credential(ca.issue("expired", List.of("incumbent:node"), past)));
    // The JDK offers a chain only if it names a CA that the node asks for, so append that one.
    KeyedCertificate foreign = CertificateAuthority.create().issue("node", "incumbent:node");
    credentials.put(
        "wrong-ca",
        RawStream.tls(
            new PemBundle(
                List.of(foreign.key()),
                List.of(foreign.certificate(), ca.roots().getFirst()),
                List.of()),
            ca.roots().getFirst()));
    PemBundle empty = new PemBundle(List.of(), List.of(), List.of());
    credentials.put("no-certificate", RawStream.tls(empty, ca.roots().getFirst()));
    credentials.put("plain", SocketFactory.getDefault());
  }

  private void add(CertificateAuthority ca, String name, String pem) throws Exception {
    credentials.put(name, RawStream.tls(PemBundle.parse(pem), ca.roots().getFirst()));
  }

  private void lead(String uri) throws Exception {
    anna = Coordinators.connect(uri, ClientConfig.of("anna").withTtl(Duration.ofSeconds(60)));
    CompletableFuture<Leadership> leading = new CompletableFuture<>();
    anna.campaign(
        CampaignConfig.of(ORDERS, new CandidateName("anna")).build(),
        it -> {
          leading.complete(it);
          it.stopSignal().await();
        });
    leadership = Await.answer(leading);
    FencedStore.Writer writer = FencedStore.Writer.of(leadership);
    Await.answer(anna.store().put(writer, "k", Bytes.utf8("v"), OptionalLong.empty()));
  }

  @AfterAll
  void stop() {
    anna.close();
    node.close();
  }

  private static List<Row> messages() {
    return List.of(
        // Every stream starts with these two.
        new Row(ClientMessage.Hello.class, ALL, _ -> new ClientMessage.Unobserve(1)),
        new Row(ClientMessage.Attach.class, ALL, id -> new ClientMessage.Attach(id, 2, 0)),
        new Row(ClientMessage.Open.class, WRITERS, id -> new ClientMessage.Open(id, 1, 5_000, "x")),
        new Row(ClientMessage.Renew.class, ALL, id -> new ClientMessage.Renew(id, 1, 0)),
        new Row(ClientMessage.Close.class, ALL, ClientMessage.Close::new),
        new Row(
            ClientMessage.Observe.class,
            ALL,
            _ -> new ClientMessage.Observe(1, List.of(), Optional.empty())),
        new Row(ClientMessage.Unobserve.class, ALL, _ -> new ClientMessage.Unobserve(1)),
        read(ALL, new Query.Election(ORDERS)),
        read(ALL, new Query.Elections("", "", 10)),
        read(ALL, new Query.Notable(10)),
        read(ALL, new Query.NodeStatus()),
        read(KEY_READERS, new Query.Key("k")),
        read(WRITERS, new Query.Key("absent")),
        read(ADMINS, new Query.Backup()));
  }

  private static List<Row> operations() {
    OptionalLong any = OptionalLong.empty();
    return List.of(
        change(
            LEADERS,
            new Operation.Campaign(
                ORDERS, SOMEONE, 0, Revocation.AFTER_LEASE, List.of(), "i", Bytes.EMPTY, true, 0)),
        change(LEADERS, new Operation.Cancel(ORDERS, SOMEONE)),
        change(LEADERS, new Operation.Release(ORDERS, TOKEN, EndReason.RESIGNED, Optional.empty())),
        change(LEADERS, new Operation.ReportPromoted(ORDERS, TOKEN)),
        change(LEADERS, new Operation.Abandon(ORDERS, TOKEN)),
        change(LEADERS, new Operation.RaiseFloor(ORDERS, TOKEN, 1_000, "")),
        change(LEADERS, new Operation.Put(ORDERS, TOKEN, GRANT, "k", Bytes.EMPTY, any)),
        change(LEADERS, new Operation.Delete(ORDERS, TOKEN, GRANT, "k", any)),
        change(LEADERS, new Operation.Prefer(ORDERS, SOMEONE, Optional.empty())),
        change(LEADERS, new Operation.UpdateMetadata(ORDERS, SOMEONE, Bytes.EMPTY)),
        change(LEADERS, new Operation.RecordRun(ORDERS, TOKEN, 1)),
        change(OPERATORS, new Operation.RequestHandover(ORDERS, SOMEONE)),
        change(OPERATORS, new Operation.Revoke(ORDERS, TOKEN)),
        change(OPERATORS, new Operation.Remove(ORDERS)),
        act(OPERATORS, new OperatorAct.Pause()),
        act(OPERATORS, new OperatorAct.Resume()),
        act(OPERATORS, new OperatorAct.RetireFence("f")),
        act(OPERATORS, new OperatorAct.ForgetPredecessor(TOKEN)),
        act(OPERATORS, new OperatorAct.ConfirmDead(TOKEN)),
        act(ADMINS, new OperatorAct.RaiseFloor(5)));
  }

  private List<Row> memberRequests() {
    Optional<Address> none = Optional.empty();
    Optional<Address> stranger = Optional.of(Address.parse("127.0.0.1:" + ports.get(1)));
    RandomId self = group.members().getFirst().node();
    return List.of(
        member(ALL, new MemberMessage.Probe(Optional.empty())),
        member(NODES, new MemberMessage.Probe(Optional.of(group))),
        member(NODES, new MemberMessage.Invite(self, true, 0, Map.of(), group)),
        member(ALL, new MemberMessage.Change(none, none, false, false, "x")),
        member(ADMINS, new MemberMessage.Change(stranger, none, false, false, "x")),
        member(ADMINS, new MemberMessage.ListClients(0)),
        member(ADMINS, new MemberMessage.MoveLeader(stranger.get(), false, "x")),
        member(NODES, new MemberMessage.MoveLeader(stranger.get(), true, "x")),
        member(NODES, new MemberMessage.HoldLeader()),
        member(NODES, new MemberMessage.Failed(Failure.rejected("a", "b", "c"), false)));
  }

  private static Row read(List<String> allowed, Query query) {
    return new Row(query.getClass(), allowed, _ -> new ClientMessage.Read(1, query, true));
  }

  private static Row change(List<String> allowed, Operation operation) {
    return new Row(
        operation.getClass(), allowed, id -> new ClientMessage.Request(id, 1, 0, operation));
  }

  private static Row act(List<String> allowed, OperatorAct act) {
    return new Row(
        act.getClass(), allowed, change(allowed, new Operation.Operate(ORDERS, act)).request);
  }

  private static Row member(List<String> allowed, MemberMessage message) {
    return new Row(message.getClass(), allowed, _ -> message);
  }

  private List<Row> matrix() {
    List<Row> services =
        List.of(
            new Row(WireService.class, NODES, _ -> WireService.PEER),
            new Row(WireService.class, NODES, _ -> WireService.FORM));
    return Stream.of(messages(), operations(), memberRequests(), services)
        .flatMap(List::stream)
        .toList();
  }

  @Test
  void matrixCoversEveryKindOfRequest() {
    List<Class<?>> covered = new ArrayList<>(matrix().stream().map(Row::kind).toList());
    // These three only wrap other kinds, and the last three are replies like Failed.
    covered.addAll(
        List.of(
            ClientMessage.Request.class,
            ClientMessage.Read.class,
            Operation.Operate.class,
            MemberMessage.Identity.class,
            MemberMessage.Clients.class,
            MemberMessage.Members.class));

    for (Class<?> type :
        List.of(
            ClientMessage.class,
            Query.class,
            Operation.class,
            OperatorAct.class,
            MemberMessage.class)) {
      assertThat(covered).contains(type.getPermittedSubclasses());
    }
    assertThat(WireService.values())
        .containsExactly(
            WireService.SESSION, WireService.PEER, WireService.FORM, WireService.MEMBERS);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "node",
        "admin",
        "lead",
        "operate",
        "other",
        "observe",
        "nothing",
        "wrong-ca",
        "expired",
        "revoked",
        "no-certificate",
        "plain"
      })
  void credentialGetsExactlyItsPermissions(String name) throws Exception {
    for (Row row : matrix()) {
      Outcome expected = row.allowed.contains(name) ? Outcome.ALLOWED : Outcome.DENIED;
      SessionId session = new SessionOwner(name).newSession(random::nextLong);
      Object request = row.request.apply(session);

      assertThat(send(name, session, request))
          .as("%s sends %s", name, request)
          .isEqualTo(UNTRUSTED.contains(name) ? Outcome.DISCONNECTED : expected);
    }
  }

  /** Without credentials this schedule ends the session, and a second leader starts working. */
  @Test
  void sessionIdThatShowPrintsDoesNotLetAnotherClientCloseIt() throws Exception {
    SessionId annas = view().holder().orElseThrow().session();

    for (String name : credentials.keySet()) {
      assertThat(send(name, annas, new ClientMessage.Close(annas))).isNotEqualTo(Outcome.ALLOWED);
    }

    assertThat(view().holder().orElseThrow().token()).isEqualTo(leadership.token());
    assertThat(view().history()).isEmpty();
    assertThat(leadership.stopSignal().cause()).isEmpty();
  }

  private ElectionView view() throws Exception {
    return Await.answer(anna.elections().find(ORDERS, Freshness.LINEARIZABLE)).value().get().view();
  }

  private RawStream open(String name, WireService service) throws Exception {
    return new RawStream(credentials.get(name), ports.getFirst(), service);
  }

  private Outcome send(String name, SessionId session, Object request) throws Exception {
    if (request instanceof WireService service) {
      try (RawStream stream = open(name, service)) {
        stream.ping();
        if (stream.next().isPresent()) {
          return Outcome.ALLOWED;
        }
        return stream.ending().contains("permission denied")
            ? Outcome.DENIED
            : Outcome.DISCONNECTED;
      }
    }
    if (request instanceof MemberMessage message) {
      try (RawStream stream = open(name, WireService.MEMBERS)) {
        stream.send(MemberCodec.encode(message));
        Optional<byte[]> reply = stream.next();
        if (reply.isEmpty()) {
          return Outcome.DISCONNECTED;
        }
        return MemberCodec.decode(reply.get()) instanceof MemberMessage.Failed failed
                && failed.failure().isPermissionDenied()
            ? Outcome.DENIED
            : Outcome.ALLOWED;
      }
    }
    return sendInSession(name, session, (ClientMessage) request);
  }

  /** A denial is immediate, so it precedes the answer to the read that follows the request. */
  private Outcome sendInSession(String name, SessionId session, ClientMessage request)
      throws Exception {
    try (RawStream stream = open(name, WireService.SESSION)) {
      Stream.of(
              HELLO,
              new ClientMessage.Attach(session, 1_000, 0),
              request,
              new ClientMessage.Read(LAST_READ, new Query.NodeStatus(), true))
          .forEach(message -> stream.send(WireFormat.encode(message)));
      for (var bytes = stream.next(); bytes.isPresent(); bytes = stream.next()) {
        ServerMessage reply = WireFormat.decodeServerMessage(bytes.get());
        if (isDenial(reply)) {
          return Outcome.DENIED;
        }
        if (reply instanceof ServerMessage.ReadAnswer answer && answer.id() == LAST_READ) {
          return Outcome.ALLOWED;
        }
      }
      return Outcome.DISCONNECTED;
    }
  }

  private static boolean isDenial(ServerMessage reply) {
    return (reply instanceof ServerMessage.Refused stream && stream.failure().isPermissionDenied())
        || (reply instanceof ServerMessage.OpenRefused open && open.failure().isPermissionDenied())
        || (reply instanceof ServerMessage.RequestRefused request
            && request.failure().isPermissionDenied())
        || (reply instanceof ServerMessage.ReadFailed read && read.failure().isPermissionDenied());
  }
}
