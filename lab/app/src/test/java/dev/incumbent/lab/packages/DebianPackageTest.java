package dev.incumbent.lab.packages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Installs, upgrades, removes and purges the package with dpkg.
 *
 * <p>The units are checked with {@code systemd-analyze verify}, and their commands run with their
 * user and environment on a read-only root. The container file's instructions run as shell
 * commands, except the JRE's installation. That was run by hand in a minimal Debian root, where a
 * node under {@code strace} used only system calls that the filter allows.
 */
@Tag("packages")
final class DebianPackageTest {
  private static final String INSTALL = "dpkg -i incumbent_*_all.deb";
  private static final String LINK =
      "/etc/systemd/system/multi-user.target.wants/incumbent.service";
  private static final String LOG = "/run/incumbent.service.log";
  private static final String PID = "/run/incumbent.service.pid";
  private static final String EXIT = "/run/incumbent.service.exit";

  private Network network;
  private Host host;

  @BeforeEach
  void createHost(@TempDir Path scratch) throws Exception {
    network = new Network(scratch);
    host = network.add("a");
    host.run("echo " + network.address(host) + " a >>/etc/hosts");
  }

  @AfterEach
  void removeHost() throws IOException {
    network.close();
  }

  @Test
  void servesACrontabWithoutSystemdAndLeavesNothingAfterAPurge() throws Exception {
    host.run("rm -r /run/systemd /usr/local/bin/systemctl; " + INSTALL);

    assertThat(host.run("dpkg --verify incumbent")).isEmpty();
    assertThat(host.run("find /etc/systemd -name 'incumbent*'")).isEmpty();
    String archives = "ls /usr/share/incumbent/lib/classes-*.jsa";
    host.run("rm $(" + archives + ") && dpkg-trigger --by-package=dpkg --no-await /usr/lib/jvm");
    assertThat(host.run("dpkg --triggers-only --pending >/dev/null; " + archives)).hasLineCount(2);
    assertThat(
            host.run(
                    """
                    cd /tmp
                    setpriv --reuid nobody --regid nogroup --clear-groups env -i PATH=/usr/bin:/bin \
                      incumbent run nightly --coordinator jdbc:sqlite:elections.db -- echo working
                    """)
                .lines())
        .contains("working");
    host.run("bash -c '. /usr/share/bash-completion/completions/incumbent; complete -p incumbent'");

    assertThat(host.run("dpkg --purge incumbent")).doesNotContain("kept", "warning");
    assertThat(
            host.run(
                "find /etc /usr/share /usr/bin /lib/systemd /var/lib /var/backups -maxdepth 3 -name 'incumbent*'"))
        .isEmpty();
  }

  @Test
  void systemdAcceptsTheUnits() throws Exception {
    host.run(INSTALL);
    String verify =
        "cd /lib/systemd/system; systemd-analyze verify --man=no incumbent*.service incumbent*.timer";

    // It only warns of an unknown key, and also reports on the machine's other units.
    assertThat(host.run(verify)).doesNotContain("incumbent");
    for (String unit : List.of("incumbent", "incumbent-backup")) {
      host.run("systemd-analyze security --offline=yes --threshold=20 " + unit + ".service");
    }

    host.run("echo ProtectSistem=yes >>/lib/systemd/system/incumbent.service.d/sandbox.conf");
    assertThat(host.attempt(verify).output()).contains("incumbent", "ProtectSistem");
  }

  @Test
  void anUnconfiguredNodeFormsNoClusterAndIsNotRestarted() throws Exception {
    host.run(INSTALL + "; systemctl start incumbent");

    host.await(EXIT, "\n");
    assertThat(host.read(LOG)).contains("INCUMBENT_PEERS");
    assertThat(host.read("/lib/systemd/system/incumbent.service"))
        .contains("\nRestart=on-failure\n", "\nRestartPreventExitStatus=" + host.read(EXIT));
    assertThat(host.file("/var/lib/incumbent")).isEmptyDirectory();
  }

  @Test
  void anUpgradeKeepsTheNodeRunningAndAPurgeKeepsItsData() throws Exception {
    host.run(INSTALL);
    host.run(
        """
        incumbent certs init certs
        install -m 640 -g incumbent certs/node.pem /etc/incumbent/
        echo INCUMBENT_PEERS=a:7480 >/etc/incumbent/environment
        echo 'history: 8' >>/etc/incumbent/server.yaml
        systemctl enable --now incumbent
        """);
    host.await(LOG, "ready a:7480");
    String pid = host.read(PID);

    assertThat(host.run(INSTALL)).contains("was not restarted", "wait until /ready");
    assertThat(host.read(PID)).isNotEmpty().isEqualTo(pid);
    assertThat(host.read("/etc/incumbent/server.yaml")).contains("history: 8");

    host.run("systemctl start incumbent-backup; dpkg --remove incumbent; test -L " + LINK);
    host.await(EXIT, "0\n");

    assertThat(host.run("dpkg --purge incumbent; test ! -L " + LINK))
        .contains(
            "/var/lib/incumbent was kept",
            "/var/backups/incumbent was kept",
            "/etc/incumbent was kept");
    assertThat(host.run("stat -c %U /var/lib/incumbent/node /var/backups/incumbent/*.bak").lines())
        .containsExactly("incumbent", "incumbent");
    assertThat(host.run("ls /etc/incumbent").lines()).containsExactly("environment", "node.pem");
  }

  @Test
  void aFailedBackupDeletesNothing() throws Exception {
    host.run(INSTALL + "; touch incumbent-20200101T000000Z.bak incumbent-20210101T000000Z.bak");
    String backup = "INCUMBENT_COORDINATOR=unknown://a /usr/share/incumbent/lib/backup . ";

    Host.Result failed = host.attempt(backup + "1");
    assertThat(failed.code()).isNotZero();
    assertThat(failed.output()).contains("unknown");
    for (String count : List.of("", "''", "0", "-1", "many")) {
      assertThat(host.attempt(backup + count).output()).as(count).contains("at least 1");
    }
    assertThat(host.run("ls *.bak").lines()).hasSize(2);
  }

  @Test
  void bothPackagesHaveEveryLicenceTextThatTheirListNames() throws Exception {
    host.run(
        INSTALL + "; mkdir /tmp/tar; tar -xzf incumbent-*.tar.gz --strip-components=1 -C /tmp/tar");
    host.run("diff -r --exclude=backup --exclude='classes-*.jsa' /tmp/tar /usr/share/incumbent");
    List<String> rows =
        Files.readAllLines(host.file("/tmp/tar/licenses/README.md")).stream()
            .filter(line -> line.startsWith("| ") && !line.startsWith("| library"))
            .toList();

    assertThat(rows).hasSizeGreaterThan(20);
    for (String row : rows) {
      String cell = row.split("\\|", -1)[4];
      List<String> texts =
          Pattern.compile("`(.+?)`").matcher(cell).results().map(it -> it.group(1)).toList();
      assertThat(texts).as(row).isNotEmpty();
      for (String text : texts) {
        String path = text.equals("LICENSE") ? text : "licenses/" + text;
        assertThat(host.run("find /tmp/tar/" + path + " -type f -size +0")).as(row).isNotEmpty();
      }
    }
    assertThat(host.run("find /tmp/tar -name '*.class'")).isEmpty();
  }
}
