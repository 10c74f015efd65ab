package dev.incumbent.cluster.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a node says on its Raft address to somebody who is no peer of its version. */
@Tag("cluster")
@Timeout(180)
class PeerProtocolTest {
  /** Length, kind 1, call 0, magic, versions. */
  private static final String HELLO =
      "01" + "0000000000000000" + "494e43554d42454e542d52414654" + "0303";

  /** The formation, and the lengths of both names. */
  private static final String PAIR = "00000000000012340000000000005678" + "0002%s" + "0002%s";

  private static final String N1 = "6e31";
  private static final String N2 = "6e32";

  /** All that version 1 said. */
  private static final String HELLO_OF_VERSION_1 =
      "00000018" + "01" + "0000000000000000" + "494e43554d42454e542d52414654" + "01";

  @TempDir Path directory;

  @Test
  void refusesAnotherVersionByName() throws IOException {
    assertThat(said(HexFormat.of().parseHex(HELLO_OF_VERSION_1)))
        .contains("peer protocol version 1 is not supported: this node supports 3");
  }

  @Test
  void refusesANodeThatLooksForAnother() throws IOException {
    assertThat(said(hello(PAIR.formatted(N1, N2))))
        .contains("node n1 of formation 00000000000012340000000000005678 expected node n2")
        .contains("but reached node n1");
  }

  @Test
  void refusesANodeOfAnotherFormation() throws IOException {
    assertThat(said(hello(PAIR.replace("5678", "5679").formatted(N2, N1))))
        .contains("node n2 of formation 00000000000012340000000000005679 expected node n1");
  }

  /** As when a peer's name leads here for a moment. */
  @Test
  void refusesItself() throws IOException {
    assertThat(said(hello(PAIR.formatted(N1, N1)))).contains("but reached node n1");
  }

  private static byte[] hello(String pair) {
    return HexFormat.of().parseHex("%08x".formatted((HELLO + pair).length() / 2) + HELLO + pair);
  }

  @Test
  void rejectsAPeerThatSendsNoHello() throws IOException {
    assertThat(said(frame(2, new byte[40]))).contains("does not start with a hello");
  }

  @Test
  void endsAConnectionWithALengthBeyondTheBound() throws IOException {
    byte[] http = "GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
    assertThat(said(http)).isEmpty();
  }

  @Test
  void answersARequestThatIsNoneWithAFailure() throws IOException {
    assertThat(said(nonsense())).contains("bytes.size()");
  }

  /** A hello, a request without a body, and then what ends the connection. */
  private static byte[] nonsense() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    bytes.write(hello(PAIR.formatted(N2, N1)));
    bytes.write(frame(2, new byte[0]));
    bytes.write(frame(9, new byte[0]));
    return bytes.toByteArray();
  }

  @Test
  void letsAPeerInWhileStrangersHoldEveryConnection() throws IOException {
    List<Socket> strangers = new ArrayList<>();
    try (EngineCluster cluster = started()) {
      for (int i = 0; i < 200; i++) {
        strangers.add(new Socket(InetAddress.getLoopbackAddress(), cluster.raftPort("n1")));
      }
      assertThat(said(cluster, nonsense())).contains("bytes.size()");
    } finally {
      for (Socket stranger : strangers) {
        stranger.close();
      }
    }
  }

  @Test
  void endsAConnectionWhoseFirstMessageIsLongerThanAHello() throws IOException {
    assertThat(said(HexFormat.of().parseHex("00100000" + "01"))).isEmpty();
  }

  private static byte[] frame(int kind, byte[] body) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(bytes);
    out.writeInt(9 + body.length);
    out.writeByte(kind);
    out.writeLong(7);
    out.write(body);
    return bytes.toByteArray();
  }

  /** Two of three, so that the test can be the third. */
  private EngineCluster started() {
    EngineCluster cluster = new EngineCluster(directory, 3);
    cluster.startAll(List.of("n1", "n3"));
    return cluster;
  }

  /** All that a node answers until it ends the connection; it goes on serving. */
  private String said(byte[] bytes) throws IOException {
    try (EngineCluster cluster = started()) {
      String said = said(cluster, bytes);
      cluster.write("a");
      return said;
    }
  }

  private static String said(EngineCluster cluster, byte[] bytes) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), cluster.raftPort("n1"))) {
      socket.getOutputStream().write(bytes);
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
    }
  }
}
