package dev.incumbent.cli.command;

import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.cli.jobs.JobDatabase;
import dev.incumbent.cli.output.StaleReadNotice;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.Elections;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Read;
import dev.incumbent.monitor.format.HealthOutput;
import dev.incumbent.monitor.health.ElectionHealth;
import dev.incumbent.monitor.read.ElectionMonitor;
import dev.incumbent.output.Output;
import java.util.Iterator;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code list}: prints one line per election. */
@Command(name = "list", description = "Lists elections by name, one per line.")
public final class ListCommand implements Runnable {
  @Option(
      names = "--prefix",
      paramLabel = "P",
      description = "List only elections whose names start with P.")
  private String prefix = "";

  @Option(
      names = "--stale",
      description = "Read from any reachable node. The result may be out of date.")
  private boolean stale;

  @Mixin private final JobDatabase database;

  private final GlobalOptions options;

  public ListCommand(GlobalOptions options) {
    this.options = options;
    this.database = new JobDatabase(options);
  }

  @Override
  public void run() {
    Output output = options.output();
    Freshness freshness = stale ? Freshness.STALE : Freshness.LINEARIZABLE;
    try (Coordinator coordinator = options.connect()) {
      List<Read<Elections.Page>> pages = ElectionMonitor.readAll(coordinator, prefix, freshness);
      Iterator<ElectionHealth> judged =
          database
              .judge(pages.stream().flatMap(it -> it.value().elections().stream()).toList())
              .iterator();
      for (Read<Elections.Page> read : pages) {
        StaleReadNotice.note(output, read);
        for (int i = 0; i < read.value().elections().size(); i++) {
          ElectionHealth it = judged.next();
          output.answer(() -> HealthOutput.line(it), () -> HealthOutput.json(it, read));
        }
      }
    }
  }
}
