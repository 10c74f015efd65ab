package dev.incumbent.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.incumbent.certs.CertificateAuthority;
import dev.incumbent.certs.KeyedCertificate;
import dev.incumbent.certs.Validity;
import dev.incumbent.codec.Bytes;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Elections;
import dev.incumbent.election.FencedStore;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.OperatorAct;
import dev.incumbent.error.PermissionDeniedException;
import dev.incumbent.error.RejectedException;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import picocli.CommandLine;

/** S-13: every command and Java call, with every permission and every kind of bad credential. */
@Tag("cli")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CommandAccessTest {
  private static final List<String> ADMINS = List.of("admin");
  private static final List<String> LEADERS = List.of("admin", "lead");
  private static final List<String> OPERATORS = List.of("admin", "operate");
  private static final List<String> KEY_READERS = List.of("admin", "lead", "operate");
  private static final List<String> ALL = List.of("admin", "lead", "operate", "other", "observe");
  private static final List<String> TRUSTED =
      Stream.concat(ALL.stream(), Stream.of("nothing")).toList();
  private static final List<String> UNTRUSTED =
      List.of("wrong-ca", "missing", "expired", "revoked");
  static final List<String> CREDENTIALS =
      Stream.concat(TRUSTED.stream(), UNTRUSTED.stream()).toList();

  /** Commands that work on files or on a database, or that start nodes. */
  private static final List<String> WITHOUT_CLUSTER =
      List.of(
          "server",
          "dev",
          "certs",
          "restore",
          "schema",
          "completion",
          "help",
          "version",
          "jobs",
          "fence show",
          "fence protect",
          "fence unprotect",
          "fence put");

  private static final Duration TTL = Duration.ofSeconds(60);
  private static final ElectionName ORDERS = new ElectionName("orders/eu");

  private Path directory;
  private SecuredNodes nodes;
  private Leadership leadership;

  @BeforeAll
  void start(@TempDir Path temporary) throws Exception {
    directory = temporary;
    CertificateAuthority ca = CertificateAuthority.create();
    write(ca, "admin", "incumbent:admin");
    write(ca, "lead", "incumbent:lead:orders/");
    write(ca, "operate", "incumbent:operate:orders/");
    write(ca, "other", "incumbent:lead:order", "incumbent:operate:orders/us");
    write(ca, "observe", "incumbent:observe");
    write(ca, "nothing");
    write(ca, "revoked", "incumbent:admin");
    ca.revoke("revoked");
    write(CertificateAuthority.create(), "wrong-ca", "incumbent:admin");
    KeyedCertificate expired =
        ca.issue("expired", List.of("incumbent:admin"), Validity.of(Duration.ofHours(-1)));
    Files.writeString(directory.resolve("expired.pem"), ca.credential(expired));
    Path node = write(ca, "node", "incumbent:node");
    nodes = new SecuredNodes(directory, 1, _ -> new Path[] {node});
    Coordinator leader = nodes.connect("lead", TTL);
    leadership = Await.answer(SecuredNodes.lead(leader, ORDERS.value(), "leader"));
    Await.answer(leader.store().put(writer(), "k", Bytes.utf8("v"), OptionalLong.empty()));
  }

  private Path write(CertificateAuthority ca, String name, String... uris) throws IOException {
    return Files.writeString(directory.resolve(name + ".pem"), ca.credential(ca.issue(name, uris)));
  }

  private FencedStore.Writer writer() {
    return FencedStore.Writer.of(leadership);
  }

  @AfterAll
  void stop() {
    nodes.close();
  }

  /** Each command line, and who may run it. None of them ends the leadership. */
  private Map<String, List<String>> commands(String name) {
    String writer =
        " --election orders/eu --token %s --grant %s"
            .formatted(leadership.token(), leadership.grant());
    String fence = " --url " + directory.resolve("fence-" + name).toUri();
    Map<String, List<String>> commands = new LinkedHashMap<>();
    Stream.of(
            "status",
            "list",
            "show orders/eu",
            "wait orders/eu",
            "check orders/eu --token 999",
            "member list",
            "doctor",
            "fence create --election orders/eu" + fence,
            "fence move --to-election orders/us" + fence,
            "gameday handover --election orders/eu")
        .forEach(it -> commands.put(it, ALL));
    Stream.of("put other v" + writer, "delete other" + writer, "run orders/us/batch -- true")
        .forEach(it -> commands.put(it, LEADERS));
    commands.put("get k", KEY_READERS);
    if (!ALL.contains(name)) {
      commands.put("observe", ALL);
    }
    Stream.of(
            "handover orders/eu --to nobody",
            "revoke orders/eu --token 999",
            "pause orders/eu",
            "resume orders/eu",
            "confirm-dead orders/eu --token 999",
            "fence retire orders/eu db",
            "predecessor forget orders/eu --token 999",
            "delete-election orders/idle")
        .forEach(it -> commands.put(it, OPERATORS));
    String self = nodes.node(0).address();
    Stream.of(
            "raise-floor orders/eu --above 5",
            "fence move --to-election orders/us --floor "
                + (name.equals("admin") ? 5 : 1L << 40)
                + fence,
            "backup " + directory.resolve("backup-" + name),
            "member add " + self,
            "member move-leader " + self,
            "member remove " + self,
            "member replace " + self + " " + self,
            "clients")
        .forEach(it -> commands.put(it, ADMINS));
    return commands;
  }

  /** These run until they are stopped. They need only what {@code list} or {@code run} needs. */
  private static List<String> endless() {
    return List.of("observe", "exporter --http 127.0.0.1:0", "ui", "agent");
  }

  @Test
  void matrixCoversEveryCommand() {
    List<String> covered = new ArrayList<>(commands("admin").keySet());
    covered.addAll(endless());

    assertThat(leaves(Main.commandLine(Surroundings.ofProcess()), ""))
        .isNotEmpty()
        .allMatch(command ->
            covered.stream().anyMatch(line -> (line + " ").startsWith(command))
                || WITHOUT_CLUSTER.stream().anyMatch(it -> command.startsWith(it + " ")));
  }

  private static List<String> leaves(CommandLine parent, String path) {
    return parent.getSubcommands().isEmpty()
        ? List.of(path)
        : parent.getSubcommands().entrySet().stream()
            .flatMap(it -> leaves(it.getValue(), path + it.getKey() + " ").stream())
            .toList();
  }

  @ParameterizedTest
  @FieldSource("CREDENTIALS")
  void commandLineAllowsExactlyThePermittedCommands(String name) {
    SoftAssertions softly = new SoftAssertions();
    String timeout = ALL.contains(name) ? "" : "--timeout 10s ";
    commands(name)
        .forEach((line, allowed) -> {
          CommandLineRun run = CommandLineRun.at(nodes.uri(name), (timeout + line).split(" "));
          String said = run.out() + run.err();
          String what = name + ": " + line + ": " + run;
          if (allowed.contains(name)) {
            softly.assertThat(said).as(what).doesNotContain("permission denied");
            softly.assertThat(run.out()).as(what).doesNotContainPattern("FAIL +write");
            softly.assertThat(run.exitCode()).as(what).isLessThan(ExitCode.UNREACHABLE);
          } else {
            softly.assertThat(said).as(what).containsPattern(cause(name));
            softly.assertThat(run.exitCode()).as(what).isIn(failureCodes(name, line));
            softly.assertThat(run.out()).as(what).doesNotContain("Use the primary");
          }
        });
    softly.assertAll();
  }

  /** A failed check is doctor's negative answer, and to status and run no node is reachable. */
  private static List<Integer> failureCodes(String name, String line) {
    if (line.equals("doctor")) {
      return List.of(ExitCode.NO, ExitCode.BAD_INPUT);
    }
    return !ALL.contains(name) && (line.equals("status") || line.startsWith("run "))
        ? List.of(ExitCode.BAD_INPUT, ExitCode.UNREACHABLE)
        : List.of(ExitCode.BAD_INPUT);
  }

  private static String cause(String name) {
    return switch (name) {
      case "wrong-ca" -> "not signed by a CA";
      case "missing" -> "requires TLS";
      case "expired" -> "expired at";
      case "revoked" -> "is revoked";
      default -> "permission denied: .* incumbent certs issue " + name + " --";
    };
  }

  private record Call(
      String method, List<String> allowed, Function<Coordinator, CompletionStage<?>> call) {}

  private List<Call> calls() {
    Freshness now = Freshness.LINEARIZABLE;
    OptionalLong any = OptionalLong.empty();
    CandidateName nobody = new CandidateName("nobody");
    return List.of(
        new Call("find", ALL, it -> it.elections().find(ORDERS, now)),
        new Call("list", ALL, it -> it.elections().list("", "", 10, Freshness.STALE)),
        new Call("notable", ALL, it -> it.elections().notable(10, now)),
        new Call("get", KEY_READERS, it -> it.store().get("k", now)),
        new Call("get", KEY_READERS, it -> it.store().get("k", Freshness.STALE)),
        new Call("put", LEADERS, it -> it.store().put(writer(), "java", Bytes.EMPTY, any)),
        new Call("delete", LEADERS, it -> it.store().delete(writer(), "java", any)),
        new Call("recordRun", LEADERS, it -> it.elections().recordRun(leadership, Instant.now())),
        new Call(
            "requestHandover", OPERATORS, it -> it.elections().requestHandover(ORDERS, nobody)),
        new Call("revoke", OPERATORS, it -> it.elections().revoke(ORDERS, new FencingToken(999))),
        new Call(
            "operate", OPERATORS, it -> it.elections().operate(ORDERS, new OperatorAct.Resume())),
        new Call(
            "operate", ADMINS, it -> it.elections().operate(ORDERS, new OperatorAct.RaiseFloor(5))),
        new Call("remove", OPERATORS, it -> it.elections().remove(ORDERS)),
        new Call("backup", ADMINS, it -> it.elections().backup()));
  }

  @Test
  void matrixCoversEveryJavaCall() {
    assertThat(
            Stream.of(Elections.class, FencedStore.class)
                .flatMap(it -> Stream.of(it.getDeclaredMethods())))
        .filteredOn(method -> CompletionStage.class.isAssignableFrom(method.getReturnType()))
        .isNotEmpty()
        .allMatch(method -> calls().stream().anyMatch(it -> it.method.equals(method.getName())));
  }

  @ParameterizedTest
  @FieldSource("CREDENTIALS")
  void javaAllowsExactlyThePermittedCalls(String name) {
    if (name.equals("expired")) {
      assertThat(catchThrowable(() -> nodes.connect(name, TTL))).hasMessageContaining(cause(name));
      return;
    }
    try (Coordinator client = nodes.connect(name, TTL)) {
      for (Call call : calls()) {
        Throwable thrown = catchThrowable(() -> Await.answer(call.call.apply(client)));
        assertOutcome(name, call.method, call.allowed, thrown);
      }
      if (TRUSTED.contains(name)) {
        CampaignConfig config =
            CampaignConfig.of(new ElectionName("job/orders.settle"), new CandidateName(name))
                .build();
        CompletionStage<?> finished = client.campaign(config, _ -> {}).finished();
        assertOutcome(name, "campaign", LEADERS, catchThrowable(() -> Await.answer(finished)));
      }
    }
  }

  private static void assertOutcome(
      String name, String method, List<String> allowed, Throwable thrown) {
    Throwable cause = thrown == null ? null : thrown.getCause();
    if (allowed.contains(name)) {
      assertThat(cause instanceof PermissionDeniedException).as("%s: %s", method, thrown).isFalse();
      assertThat(thrown == null || cause != null).as("%s: %s", method, thrown).isTrue();
    } else {
      assertThat(cause)
          .as(method)
          .isInstanceOf(
              TRUSTED.contains(name) ? PermissionDeniedException.class : RejectedException.class)
          .hasMessageFindingMatch(cause(name));
    }
  }
}
