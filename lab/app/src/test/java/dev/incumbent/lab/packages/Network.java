package dev.incumbent.lab.packages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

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
    share("incumbent_.*_all\\.deb");
    share("incumbent-[0-9].*\\.tar\\.gz");
    bridge = new Host("bridge", scratch, shared);
    bridge.run("ip link add name br0 type bridge; ip link set br0 up");
  }

  private void share(String pattern) throws IOException {
    try (Stream<Path> files = Files.list(ROOT.resolve("target"))) {
      List<Path> built = files.filter(it -> it.getFileName().toString().matches(pattern)).toList();
      assertThat(built).as("target/%s, which ./verify packages builds", pattern).hasSize(1);
      Files.copy(built.get(0), shared.resolve(built.get(0).getFileName()));
    }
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
    return host;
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
