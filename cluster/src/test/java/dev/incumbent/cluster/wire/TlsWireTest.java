package dev.incumbent.cluster.wire;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cluster.tls.HandshakeGate;
import dev.incumbent.cluster.tls.TestCredentials;
import dev.incumbent.cluster.tls.TlsChannel;
import dev.incumbent.cluster.tls.TransportSecurity;
import dev.incumbent.testing.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
@Timeout(180)
class TlsWireTest {
  private static final Keepalive PATIENT =
      new Keepalive(Duration.ofMinutes(10), Duration.ofMinutes(10));
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  @TempDir Path directory;
  private final List<AutoCloseable> toClose = new ArrayList<>();
  private final Recorder node = new Recorder();
  private final Recorder client = new Recorder();
  private TestCredentials credentials;
  private WireServer server;

  @BeforeEach
  void listen() throws IOException {
    credentials = new TestCredentials(directory);
    listen(TestCredentials.server(credentials.node()));
  }

  private void listen(TransportSecurity security) throws IOException {
    InetSocketAddress any = new InetSocketAddress(LOOPBACK, 0);
    server = closeLater(WireServer.start(any, _ -> node, PATIENT, closeLater(security)));
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable it : toClose) {
      it.close();
    }
  }

  @Test
  void deliversEverythingInOrderToAReaderThatWasFull() throws Exception {
    WireStream out = open(credentials.admin("anna"));
    WireStream in = node.opened.take();
    Random random = new Random(1);
    List<byte[]> sent = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      byte[] message = new byte[i % 20 == 0 ? 700_000 : i];
      random.nextBytes(message);
      sent.add(message);
      out.send(message);
    }

    for (byte[] message : sent) {
      assertThat(node.messages.take()).isEqualTo(message);
      in.consumed();
    }
    assertThat(in.principal().name()).isEqualTo("anna");
    out.close();
    assertThat(Await.answer(node.closedByOtherSide)).isTrue();
  }

  @Test
  void aRefusalArrivesIntactBehindAPartlySentRecord() throws Exception {
    WireStream out = open(credentials.admin("anna"));
    WireStream in = node.opened.take();
    while (!in.isOver()) {
      in.send(new byte[300_000]);
    }

    while (!client.closedByOtherSide.isDone()) {
      Await.until(() -> client.messages.poll() != null || client.closedByOtherSide.isDone());
      out.consumed();
    }
    assertThat(out.why()).contains("bytes behind");
  }

  @Test
  void aKilledClientSendsNoCloseNotifyAndCountsAsClosed() throws Exception {
    greet(connect()).close();

    assertThat(Await.answer(node.closedByOtherSide)).isTrue();
  }

  @Test
  void aBadRecordIsNotTakenForACrash() throws Exception {
    SocketChannel socket = greet(connect());

    socket.write(ByteBuffer.allocate(5 + 40).put(new byte[] {23, 3, 3, 0, 40}).clear());
    socket.shutdownOutput();

    assertThat(Await.answer(node.closedByOtherSide)).isFalse();
  }

  @Test
  void aClientThatStopsTrustingTheNodeIsNotTakenForACrash() throws Exception {
    Path file = credentials.admin("anna");
    WireStream out = open(file);
    node.opened.take();

    Files.writeString(file, Files.readString(new TestCredentials(directory.resolve("b")).node()));

    assertThat(Await.answer(node.closedByOtherSide)).isFalse();
    assertThat(out.isDenied()).isTrue();
  }

  @Test
  void droppingACaClosesItsConnectionsAndRejectsNewOnes() throws Exception {
    Path file = credentials.admin("anna");
    credentials.authority.addRoot();
    String old = Files.readString(file);
    String both = Files.readString(credentials.admin("bert"));
    Files.writeString(file, old + both.substring(both.lastIndexOf("-----BEGIN CERTIFICATE")));
    WireStream out = open(file);
    node.opened.take();

    credentials.authority.dropOldRoots();
    credentials.reissueNode();

    assertThat(Await.answer(node.closedByOtherSide)).isFalse();
    Await.answer(client.closedByOtherSide);
    assertThat(out.why()).contains("not signed by a trusted CA");
    WireStream again = open(file);
    Await.until(again::isOver);
    assertThat(again.isDenied()).isTrue();
    assertThat(again.why()).contains("does not accept the credential");
  }

  @Test
  void expiryClosesAConnectionAndItsSessionCannotBeResumed() throws Exception {
    SSLContext context = TestCredentials.context(credentials.admin("anna", Duration.ofSeconds(10)));

    assertThat(readToEnd(greet(context))).contains("denied: certificate 'anna' expired");
    assertThat(Await.answer(node.closedByOtherSide)).isFalse();
    node.opened.take();

    // Only a resumed session gets this far: a full handshake would end with an alert.
    assertThat(readToEnd(greet(context))).contains("denied: certificate 'anna' expired");
    assertThat(node.opened).isEmpty();
  }

  @Test
  void revocationClosesAConnectionAndItsSessionCannotBeResumed() throws Exception {
    SSLContext context = TestCredentials.context(credentials.admin("anna"));
    SSLSocket first = greet(context);
    node.opened.take();

    credentials.revoke("anna");

    assertThat(readToEnd(first)).contains("denied: certificate 'anna' is revoked");
    assertThat(readToEnd(greet(context))).contains("denied: certificate 'anna' is revoked");
    assertThat(node.opened).isEmpty();
  }

  @Test
  void aClientRejectsAServerWithAClientsCertificate() throws Exception {
    listen(TestCredentials.client(credentials.admin("impostor")));

    WireStream out = open(credentials.admin("anna"));

    Await.answer(client.closedByOtherSide);
    assertThat(out.isDenied()).isTrue();
    assertThat(node.opened).isEmpty();
  }

  @Test
  void strangersAreBoundedInNumberAndTimeAndDoNotKeepAClientOut() throws Exception {
    List<SocketChannel> strangers = new ArrayList<>();
    long startNanos = System.nanoTime();
    for (int i = 0; i < WireServer.MAX_HANDSHAKES + 100; i++) {
      strangers.add(connect());
    }
    assertThat(strangers.get(99).read(ByteBuffer.allocate(1))).isEqualTo(-1);
    assertThat(Duration.ofNanos(System.nanoTime() - startNanos))
        .as("evicted, not timed out")
        .isLessThan(HandshakeGate.TIME_LIMIT);
    SocketChannel stalled = connect();
    stalled.write(ByteBuffer.wrap(new byte[] {22, 3, 3, 1, 0, 1}));

    open(credentials.admin("anna"));

    assertThat(node.opened.take().principal().name()).isEqualTo("anna");
    strangers.add(stalled);
    for (SocketChannel stranger : strangers) {
      assertThat(stranger.read(ByteBuffer.allocate(1))).isEqualTo(-1);
    }
    assertThat(node.closedByOtherSide).isNotDone();
  }

  @Test
  void aStrangerCannotMakeTheNodeBufferALargeHandshake() throws Exception {
    SocketChannel socket = connect();

    // A ClientHello that announces 16 MB.
    socket.write(ByteBuffer.wrap(new byte[] {22, 3, 3, 0, 4, 1, -1, -1, -1}));

    assertThat(socket.socket().getInputStream().read()).as("an alert").isEqualTo(21);
  }

  @Test
  void aStrangerCannotKeepAHandshakeThreadBusyWithEmptyRecords() throws Exception {
    SocketChannel socket = connect();
    ByteBuffer records = ByteBuffer.allocate(5 * 30_000);
    while (records.hasRemaining()) {
      records.put(new byte[] {22, 3, 3, 0, 0});
    }

    socket.write(records.flip());

    // An alert or nothing, and then the end, while the gate would still wait.
    socket.socket().setSoTimeout((int) HandshakeGate.TIME_LIMIT.toMillis() - 500);
    assertThat(socket.socket().getInputStream().readAllBytes()).hasSizeLessThan(8);
  }

  @Test
  void talksToOpenSslButNotWithAnExpensiveGroupOrAnOlderVersion() throws Exception {
    assertThat(openssl("-groups", "X25519")).contains("TLS_CHACHA20_POLY1305_SHA256");
    assertThat(openssl("-groups", "ffdhe8192")).contains("Cipher is (NONE)");
    assertThat(openssl("-tls1_2")).contains("Cipher is (NONE)");
  }

  private String openssl(String... options) throws IOException {
    List<String> command =
        new ArrayList<>(List.of("openssl", "s_client", "-connect", "127.0.0.1:" + server.port()));
    command.addAll(List.of("-cert", credentials.admin("anna").toString()));
    command.addAll(List.of(options));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    process.getOutputStream().close();
    return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  private WireStream open(Path credential) {
    TransportSecurity security = closeLater(TestCredentials.client(credential));
    WireClient wire = closeLater(new WireClient("test", WireLimits.CLIENT, PATIENT, security));
    return wire.open(WireService.SESSION, LOOPBACK.getHostAddress(), server.port(), client);
  }

  private SocketChannel connect() throws IOException {
    return closeLater(SocketChannel.open(new InetSocketAddress(LOOPBACK, server.port())));
  }

  private SocketChannel greet(SocketChannel socket) throws Exception {
    TransportSecurity security = closeLater(TestCredentials.client(credentials.admin("anna")));
    TlsChannel tls = security.connect(socket, _ -> {});
    tls.write(WireFrame.hello(WireService.SESSION));
    node.opened.take();
    return socket;
  }

  private SSLSocket greet(SSLContext context) throws IOException {
    Socket socket = closeLater(context.getSocketFactory().createSocket(LOOPBACK, server.port()));
    socket.getOutputStream().write(WireFrame.hello(WireService.SESSION).array());
    return (SSLSocket) socket;
  }

  private static String readToEnd(SSLSocket socket) throws IOException {
    return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  private <T extends AutoCloseable> T closeLater(T resource) {
    toClose.add(resource);
    return resource;
  }

  private static final class Recorder implements StreamListener {
    final BlockingQueue<WireStream> opened = new LinkedBlockingQueue<>();
    final BlockingQueue<byte[]> messages = new LinkedBlockingQueue<>();
    final CompletableFuture<Boolean> closedByOtherSide = new CompletableFuture<>();

    @Override
    public void opened(WireStream stream) {
      opened.add(stream);
    }

    @Override
    public void received(WireStream stream, byte[] message) {
      messages.add(message);
    }

    @Override
    public void congested(WireStream stream, boolean congested) {}

    @Override
    public void closed(WireStream stream, boolean byOtherSide) {
      closedByOtherSide.complete(byOtherSide);
    }
  }
}
