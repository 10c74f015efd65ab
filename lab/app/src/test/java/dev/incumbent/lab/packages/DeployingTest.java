package dev.incumbent.lab.packages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Types the commands of {@code docs/operations/deploying.md} on three hosts.
 *
 * <p>The commands run as printed, but without real {@code ssh} and {@code sudo}. A capture must
 * show no election name, key or value.
 */
@Tag("packages")
@Timeout(600)
final class DeployingTest {
  private static final Pattern STEP = Pattern.compile("(?m)^(\\S.*\\S) +# on ([abc](?:, [abc])*)$");
  private static final String ELECTION = "payments";
  private static final String KEY = "account-of-the-day";
  private static final String VALUE = "a-confidential-value";
  private static final String LOG = "/run/incumbent.service.log";
  private static final String EXIT = "/run/incumbent.service.exit";
  private static final String PLAIN = "INCUMBENT_COORDINATOR=incumbent://a,b,c ";
  private static final String ADMIN = PLAIN + "INCUMBENT_CREDENTIAL=certs/admin.pem ";

  private record Step(String command, List<String> hosts) {}

  private final Map<String, Host> hosts = new LinkedHashMap<>();
  private Network network;

  @BeforeEach
  void createHosts(@TempDir Path scratch) throws Exception {
    network = new Network(scratch);
    StringBuilder names = new StringBuilder("127.0.0.1 localhost\n");
    for (String name : List.of("a", "b", "c")) {
      hosts.put(name, network.add(name));
      names.append(network.address(hosts.get(name))).append(' ').append(name).append('\n');
    }
    for (Host host : hosts.values()) {
      host.write("/etc/hosts", names.toString());
    }
    network.startCapture();
  }

  @AfterEach
  void removeHosts() throws IOException {
    network.close();
  }

  @Test
  void sixCommandsLeadToALeaderAndNothingIsSentInClearText() throws Exception {
    for (Host host : hosts.values()) {
      // As Debian's installer does.
      host.run("sed -i \"s/.* $(uname -n)$/127.0.1.1 $(uname -n)/\" /etc/hosts");
    }
    List<Step> steps = steps();
    assertThat(steps).hasSizeBetween(1, 6);

    String output = "";
    for (Step step : steps) {
      output = type(step);
    }
    assertThat(output.lines()).contains("leading");
    writeAndRead(ADMIN);

    network.stopCapture();
    assertThat(network.captured("port 7480").length()).isGreaterThan(10_000);
    assertThat(network.captured("port 7580").length()).isGreaterThan(10_000);
    assertThat(visible("")).isEmpty();
    for (Host host : hosts.values()) {
      assertThat(host.run("stat -c %U /proc/$(cat /run/incumbent.service.pid)/"))
          .isEqualTo("incumbent");
      assertThat(host.read(LOG)).doesNotContain("SEVERE", "loopback");
    }

    backsUpAndKeepsTheNewest(hosts.get("b"));
    aRemovedMemberIsNotRestarted(hosts.get("c"));
  }

  /** The control: the same capture finds all of it when the nodes have no credential. */
  @Test
  void withoutCredentialsTheCaptureShowsNamesAndValues() throws Exception {
    for (Step step : steps()) {
      if (step.command().contains("systemctl")) {
        String plain = "sed -i 's/^credential:.*/insecure-network: yes/; /^bind:/d' ";
        type(new Step(plain + "/etc/incumbent/server.yaml", step.hosts()));
      }
      if (!step.command().contains("certs")) {
        type(step);
      }
    }
    writeAndRead(PLAIN);

    network.stopCapture();
    assertThat(visible("port 7480")).containsExactly(ELECTION, KEY, VALUE);
    assertThat(visible("port 7580")).containsExactly(ELECTION, KEY, VALUE);
  }

  @Test
  void s12_oneHostGrowsToThreeAndRejoinsAfterLosingItsDisk() throws Exception {
    Host first = hosts.get("a");
    for (Step step : steps()) {
      first.run(step.command().replace(",b:7480,c:7480", ""));
    }

    for (Step step : steps("### From one host to three")) {
      if (step.command().contains("member add")) {
        List.of("b", "c").forEach(it -> hosts.get(it).await(LOG, "waiting to join"));
      }
      type(step);
    }
    first.run("systemctl stop incumbent; rm -r /var/lib/incumbent/*; systemctl start incumbent");

    first.await(LOG, "ready a:7480");
    assertThat(first.run(ADMIN + "incumbent member list"))
        .contains("3 members, 1 more may fail")
        .doesNotContain("second cluster");
  }

  private void backsUpAndKeepsTheNewest(Host host) throws Exception {
    host.run(
        """
        echo INCUMBENT_BACKUPS=2 >>/etc/incumbent/environment
        cd /var/backups/incumbent
        touch incumbent-20200101T000000Z.bak incumbent-20210101T000000Z.bak before-upgrade.bak
        touch -d yesterday incumbent-20220101T000000Z.bak123.partial
        systemctl start incumbent-backup
        """);
    List<String> kept = host.run("ls /var/backups/incumbent").lines().toList();
    assertThat(kept).hasSize(3).startsWith("before-upgrade.bak", "incumbent-20210101T000000Z.bak");
    host.run("incumbent restore /var/backups/incumbent/" + kept.get(2) + " --data /tmp/restored");
  }

  /** The unit restarts a node after every exit code but these two. */
  private void aRemovedMemberIsNotRestarted(Host host) throws Exception {
    hosts.get("a").run(ADMIN + "incumbent member remove c:7480");
    host.await(EXIT, "\n");
    assertThat(host.read(EXIT)).as(host.read(LOG)).isEqualTo("0\n");

    host.run("systemctl start incumbent");
    host.await(EXIT, "\n");
    assertThat(host.read(EXIT)).as(host.read(LOG)).isEqualTo("2\n");
  }

  /** From two hosts, so that one of them is not the Raft leader's. */
  private void writeAndRead(String environment) throws Exception {
    for (Host host : List.of(hosts.get("a"), hosts.get("b"))) {
      host.run(environment + "incumbent status --wait=2m");
      host.run(
          "%s incumbent run %s --ttl 60s -- incumbent put --timeout 2m %s %s"
              .formatted(environment, ELECTION, KEY, VALUE));
    }
    assertThat(hosts.get("c").run(environment + "incumbent get --timeout 2m --raw " + KEY))
        .isEqualTo(VALUE);
  }

  private List<String> visible(String filter) throws Exception {
    return List.of(ELECTION, KEY, VALUE).stream()
        .filter(network.captured(filter)::contains)
        .toList();
  }

  /** Returns the output on the last host. */
  private String type(Step step) throws Exception {
    String output = "";
    for (String name : step.hosts()) {
      output = hosts.get(name).run(step.command());
    }
    return output;
  }

  private static List<Step> steps() throws IOException {
    return steps("## Three Debian hosts");
  }

  /** The first commands below that heading. */
  private static List<Step> steps(String heading) throws IOException {
    String page = Files.readString(Network.ROOT.resolve("docs/operations/deploying.md"));
    String block = page.substring(page.indexOf(heading)).split("```sh\n|```", -1)[1];
    List<Step> steps =
        STEP.matcher(block)
            .results()
            .map(it -> new Step(it.group(1), List.of(it.group(2).split(", "))))
            .toList();
    assertThat(steps).hasSameSizeAs(block.lines().toList());
    return steps;
  }
}
