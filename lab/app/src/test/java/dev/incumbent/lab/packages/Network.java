package dev.incumbent.lab.packages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Hosts on a bridge that is connected to nothing else. They share a directory with the packages.
 */
final class Network implements AutoCloseable {
  static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();

  private final Path scratch;
  private final Path shared;
  private final Host bridge;
  private final List<Host> hosts = new ArrayList<>();

  Network(Path scratch) throws Exception {
    this.scratch = scratch;
    shared = Files.createDirectory(scratch.resolve("shared"));
    for (Path built : List.of(debianPackage(), tarball())) {
      Files.copy(built, shared.resolve(built.getFileName()));
    }
    bridge = new Host("bridge", scratch, shared);
    bridge.run("ip link add name br0 type bridge; ip link set br0 up");
  }

  static Path debianPackage() throws IOException {
    return built("incumbent_%s_all.deb");
  }

  static Path tarball() throws IOException {
    return built("incumbent-%s.tar.gz");
  }

  /** Names the version, because {@code target} can still hold the files of another one. */
  private static Path built(String name) throws IOException {
    String pom = Files.readString(ROOT.resolve("pom.xml"));
    Path file = ROOT.resolve("target").resolve(name.replace("%s", pom.split("</?version>", 3)[1]));
    assertThat(file).as("a file that ./verify packages builds").isRegularFile();
    return file;
  }

  /** Adds a host. No two hosts get the same address. */
  Host add(String name) throws Exception {
    Host host = new Host(name, scratch, shared);
    hosts.add(host);
    String port = "port" + hosts.size();
    String link =
        "nsenter -t %d -n ip link add name %s type veth peer name eth0 netns %d"
            .formatted(bridge.pid(), port, host.pid());
    assertThat(new ProcessBuilder(link.split(" ")).start().waitFor()).as(link).isZero();
    bridge.run("ip link set " + port + " master br0 up");
    host.run("ip address add " + address(host) + "/24 dev eth0; ip link set eth0 up");
    installJava(host);
    return host;
  }

  /** Debian 12 has no Java 25, so this registers the test's JDK as a vendor's package would. */
  private static void installJava(Host host) throws Exception {
    host.write(
        "/tmp/jdk/DEBIAN/control",
        """
        Package: test-jdk
        Version: 1
        Architecture: all
        Maintainer: none
        Provides: java25-runtime-headless
        Description: The JDK that runs the tests
        """);
    Path homes = Files.createDirectories(host.file("/tmp/jdk/usr/lib/jvm"));
    Files.createSymbolicLink(homes.resolve("test-jdk"), Path.of(System.getProperty("java.home")));
    host.run("dpkg-deb --build /tmp/jdk /tmp/jdk.deb; dpkg -i /tmp/jdk.deb");
  }

  String address(Host host) {
    return "10.74.80." + (hosts.indexOf(host) + 1);
  }

  void startCapture() throws Exception {
    bridge.background("tcpdump", "exec tcpdump -i br0 -Z root -B 32768 -U -w /run/capture");
    bridge.await("/run/tcpdump.log", "listening on br0");
  }

  /** Ends the capture once it holds everything that was sent before this call. */
  void stopCapture() throws Exception {
    hosts.get(0).run("bash -c 'echo end-of-capture >/dev/udp/" + address(hosts.get(1)) + "/9'");
    bridge.run("until grep -qa end-of-capture /run/capture; do sleep 0.1; done");
    bridge.stop("tcpdump");
    assertThat(bridge.read("/run/tcpdump.log")).contains("\n0 packets dropped by kernel");
  }

  /** The packets that match a tcpdump filter, with one character for each byte. */
  String captured(String filter) throws Exception {
    bridge.run("tcpdump -Z root -r /run/capture -w /run/filtered " + filter);
    return Files.readString(bridge.file("/run/filtered"), StandardCharsets.ISO_8859_1);
  }

  @Override
  public void close() throws IOException {
    for (Host host : hosts) {
      host.close();
    }
    bridge.close();
  }
}
