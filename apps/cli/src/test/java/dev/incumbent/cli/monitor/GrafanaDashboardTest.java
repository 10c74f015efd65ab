package dev.incumbent.cli.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.incumbent.codec.Bytes;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Elections;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Revocation;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.monitor.exporter.ElectionMetrics;
import dev.incumbent.monitor.health.HealthReport;
import dev.incumbent.monitor.read.ElectionMonitor;
import dev.incumbent.monitor.read.JobMonitor;
import dev.incumbent.periodic.JobRecord;
import dev.incumbent.periodic.JobSchedule;
import dev.incumbent.periodic.JobStatus;
import dev.incumbent.periodic.PeriodicRun;
import dev.incumbent.session.SessionId;
import dev.incumbent.testing.ServerProgram;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GrafanaDashboardTest {
  private static final Path FILE = Path.of("src/dist/grafana/elections.json");

  @Test
  void namesOnlyMetricsThatTheExporterServes() throws IOException {
    assertThat(metricsIn(Files.readString(FILE))).isNotEmpty().isSubsetOf(metricsIn(exported()));
  }

  @Test
  @Tag("cli")
  void prometheusAcceptsEveryQuery(@TempDir Path directory) throws Exception {
    StringBuilder rules = new StringBuilder("groups:\n- name: panels\n  rules:\n");
    JsonObject dashboard = JsonParser.parseString(Files.readString(FILE)).getAsJsonObject();
    for (JsonElement panel : dashboard.getAsJsonArray("panels")) {
      for (JsonElement target : panel.getAsJsonObject().getAsJsonArray("targets")) {
        rules.append(
            "  - {record: panel%s, expr: %s}\n"
                .formatted(
                    panel.getAsJsonObject().get("id"), target.getAsJsonObject().get("expr")));
      }
    }
    Path file = Files.writeString(directory.resolve("rules.yml"), rules);
    Process promtool =
        new ProcessBuilder(
                ServerProgram.PROMTOOL.path().toString(), "check", "rules", file.toString())
            .redirectErrorStream(true)
            .start();
    String said = new String(promtool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(promtool.waitFor()).as(said).isZero();
    assertThat(said).contains(dashboard.getAsJsonArray("panels").size() + " rules found");
  }

  private static List<String> metricsIn(String text) {
    return Pattern.compile("incumbent_\\w+")
        .matcher(text)
        .results()
        .map(MatchResult::group)
        .toList();
  }

  /** The metrics of a job that is running and has succeeded before, a lock and a vacant service. */
  private static String exported() {
    Instant now = Instant.now();
    Optional<Duration> second = Optional.of(Duration.ofSeconds(1));
    JobStatus job =
        JobStatus.NONE
            .scheduled(JobSchedule.every(Duration.ofHours(1)), now)
            .after(
                new PeriodicRun(
                    "anna", now, second, PeriodicRun.Result.SUCCEEDED, OptionalInt.empty()),
                now);
    ElectionView.Holder holder =
        new ElectionView.Holder(
            new SessionId(1, 1),
            new CandidateName("anna"),
            "",
            Bytes.EMPTY,
            new FencingToken(1),
            new GrantId(1, 1),
            Revocation.AFTER_LEASE,
            true,
            Optional.empty(),
            0,
            5_000);
    ElectionView.Past run =
        new ElectionView.Past(
            holder.candidate(),
            holder.session(),
            holder.token(),
            holder.grant(),
            EndReason.RESIGNED,
            0,
            0,
            JobRecord.detail(job, JobStatus.NONE));
    List<Elections.Listed> elections =
        Stream.of(
                new ElectionView(
                    new ElectionName("report"), Optional.of(holder), List.of(), List.of(run)),
                new ElectionView(
                    new ElectionName("stock/lock/1"), Optional.empty(), List.of(), List.of()),
                new ElectionView(
                    new ElectionName("orders"), Optional.empty(), List.of(), List.of()))
            .map(it -> new Elections.Listed(it, 1_000))
            .toList();
    return ElectionMetrics.of(
            new ElectionMonitor.Overview(
                Optional.of(HealthReport.of(elections, now)), Optional.empty()),
            JobMonitor.JobOverview.NONE,
            "")
        .toString();
  }
}
