package dev.incumbent.cli.command;

import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.cli.Waiting;
import dev.incumbent.cli.jobs.JobDatabase;
import dev.incumbent.cli.output.StaleReadNotice;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Elections;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Names;
import dev.incumbent.election.Read;
import dev.incumbent.election.Revocation;
import dev.incumbent.election.internal.ElectionKind;
import dev.incumbent.election.internal.LockNames;
import dev.incumbent.monitor.format.HealthOutput;
import dev.incumbent.monitor.format.LockOutput;
import dev.incumbent.monitor.health.ElectionHealth;
import dev.incumbent.monitor.health.LockEntry;
import dev.incumbent.monitor.read.ElectionMonitor;
import dev.incumbent.output.Output;
import dev.incumbent.spi.Coordinators;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code show}: one election in full. */
@Command(
    name = "show",
    description = "Shows an election's holder, token, lease, queue and history.")
public final class ShowCommand implements Runnable {
  @Parameters(index = "0", paramLabel = "ELECTION", description = "The election, or a lock group.")
  private String election = "";

  @Option(
      names = "--stale",
      description = "Read from any reachable node. The result may be out of date.")
  private boolean stale;

  @Mixin private final KeyOption key = new KeyOption();
  @Mixin private final JobDatabase database;

  private final GlobalOptions options;

  public ShowCommand(GlobalOptions options) {
    this.options = options;
    this.database = new JobDatabase(options);
  }

  @Override
  public void run() {
    ElectionName given = new ElectionName(election);
    Output output = options.output();
    Freshness freshness = stale ? Freshness.STALE : Freshness.LINEARIZABLE;
    try (Coordinator coordinator = options.connectToRead()) {
      ElectionName name = key.resolve(given, coordinator);
      Read<Optional<Elections.Listed>> read =
          Waiting.on(coordinator.elections().find(name, freshness));
      StaleReadNotice.note(output, read);
      if (read.value().isEmpty() && key.key().isEmpty() && showGroup(coordinator, freshness)) {
        return;
      }
      key.key()
          .ifPresent(it ->
              output.aside(
                  "key '%s' shares election '%s' with other keys"
                      .formatted(HealthOutput.printable(it), name)));
      List<Elections.Listed> known = new ArrayList<>();
      known.add(read.value().orElseThrow(() -> notFound(name)));
      // Only the members know whether the group still has this shard.
      ElectionKind.of(name).findShardName().filter(it -> !it.isSlot()).stream()
          .flatMap(it ->
              ElectionMonitor.readAll(
                  coordinator, ElectionKind.slotPrefix(it.group()), freshness, output)
                  .stream())
          .forEach(page -> known.addAll(page.value().elections()));
      ElectionHealth it = database.judge(known).getFirst();
      output.answer(() -> HealthOutput.full(it), () -> HealthOutput.json(it, read));
      if (!coordinator.capabilities().suspects()
          && it.view()
              .holder()
              .filter(h -> h.revocation() == Revocation.ON_SUSPICION)
              .isPresent()) {
        output.aside(
            "this coordinator replaces a failed on-suspicion leader after its lease ends, unless it"
                + " uses fast failover on PostgreSQL, MySQL or MariaDB");
      }
    }
  }

  /** Returns false if there is no lock group of that name. */
  private boolean showGroup(Coordinator coordinator, Freshness freshness) {
    String prefix =
        LockNames.prefix(new ElectionName(KeyOption.group(election)).composed().value());
    if (prefix.getBytes(StandardCharsets.UTF_8).length > Names.MAX_BYTES) {
      return false;
    }
    List<Read<Elections.Page>> pages =
        ElectionMonitor.readAll(coordinator, prefix, freshness, options.output());
    List<ElectionHealth> stripes =
        database
            .judge(pages.stream().flatMap(it -> it.value().elections().stream()).toList())
            .stream()
            .filter(it -> it.entryName().equals(prefix + "*"))
            .toList();
    Optional<LockEntry> group = LockEntry.of(stripes, Instant.now());
    group.ifPresent(it ->
        options
            .output()
            .answer(() -> LockOutput.full(it), () -> LockOutput.json(it, pages.getFirst())));
    return group.isPresent();
  }

  /** While another library's elector holds the lock there is no record to show. */
  private CommandFailedException notFound(ElectionName name) {
    return Coordinators.foreignHolder(options.coordinatorUri(), name, options.timeout())
        .map(it -> CommandFailures.heldByAnotherElector(name, it))
        .orElseGet(() -> CommandFailures.noSuchElection(name));
  }
}
