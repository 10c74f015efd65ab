package dev.incumbent.cli.fence;

import com.google.gson.JsonObject;
import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.cli.ExitCode;
import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.cli.fence.ProtectedTables.ProtectionChange;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.internal.ElectionKind;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fence.jdbc.ProtectedTable;
import dev.incumbent.fence.jdbc.TableProtection;
import dev.incumbent.fence.jdbc.TableProtection.Operation;
import dev.incumbent.fencing.FenceState;
import dev.incumbent.fencing.ManagedFence;
import dev.incumbent.spi.FenceSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code fence protect}: installs the triggers of a {@link TableProtection}. */
@Command(
    name = "protect",
    description = {
      "Makes PostgreSQL reject every write to a table that is not the current leader's.",
      "Name all permitted writers: the command replaces the table's earlier protection.",
      "Like 'unprotect', it is idempotent. Both exit with 2 for a missing table or"
          + " privilege, and with 3 if the database is unreachable or the table stays locked."
    },
    footer = FenceOptions.FOOTER)
public final class FenceProtectCommand implements Callable<Integer> {
  private static final String NO_SCOPE =
      "fence scope '%s' does not exist yet, so check the name. An application creates it with its"
          + " first claim";
  private static final String NO_TABLE =
      "If it is in another schema, add --schema. An application creates it at startup or in a"
          + " migration";

  private static final String FOR_RUN = ". For 'incumbent run', create it first: ";

  @Mixin private TableOptions target = new TableOptions();

  @Option(
      names = "--election",
      paramLabel = "ELECTION",
      description = "Permit the leader of this election. Repeatable.")
  private List<String> elections = List.of();

  @Option(
      names = "--scope",
      paramLabel = "SCOPE",
      description =
          "The scope of the election's fence, if that is not the election's name. Give one for "
              + "each --election, in the same order.")
  private List<String> scopes = List.of();

  @Option(
      names = "--job",
      paramLabel = "NAME",
      description = "Permit the runs of this scheduled job of an application. Repeatable.")
  private List<String> jobs = List.of();

  @Option(
      names = "--queue",
      paramLabel = "APPLICATION",
      description =
          "Permit the handlers of this application's queued jobs. Give '' if it has no name. Repeatable.")
  private List<String> queues = List.of();

  @Option(
      names = "--shards",
      paramLabel = "GROUP",
      description = "Permit the owner of any shard of this group. Repeatable.")
  private List<String> groups = List.of();

  @Option(
      names = "--locks",
      paramLabel = "GROUP",
      description =
          "Permit the holder of any key of this lock group. For a lock without keys, use "
              + "--election. Repeatable.")
  private List<String> lockGroups = List.of();

  @Option(
      names = "--operations",
      split = ",",
      paramLabel = "OPERATION",
      description =
          "Protect only these of insert, update, delete and truncate. delete implies truncate. "
              + "Default: all.")
  private List<Operation> operations = List.of();

  @Option(
      names = "--schema",
      paramLabel = "NAME",
      description = "The schema of the fence's table. Default: the connection's current schema.")
  private @Nullable String schema;

  private final GlobalOptions options;

  public FenceProtectCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public Integer call() throws Exception {
    Optional<String> fenceSchema =
        findOption(FenceSettings.SCHEMA).or(() -> Optional.ofNullable(schema));
    List<String> named = findOption(FenceSettings.SCOPE).map(List::of).orElse(scopes);
    TableProtection writers = protection(named);
    TableProtection protection = fenceSchema.map(writers::fenceSchema).orElse(writers);
    Optional<FenceLocation> given = target.printOrLocate(protection.sql(), options);
    if (given.isEmpty()) {
      return ExitCode.DONE;
    }
    FenceLocation location =
        fenceSchema
            .map(it -> given.get().withDefault(FenceSettings.SCHEMA, it))
            .orElseGet(given::get);
    List<String> missing = new ArrayList<>();
    List<String> commands = new ArrayList<>();
    for (int i = 0; i < elections.size(); i++) {
      ElectionName election = new ElectionName(elections.get(i)).composed();
      String scope = named.isEmpty() ? election.value() : named.get(i);
      if (!hasFence(location, scope, election)) {
        String command =
            location.withDefault(FenceSettings.SCOPE, scope).createCommand(election, options);
        commands.add(command);
        missing.add(NO_SCOPE.formatted(scope) + FOR_RUN + command);
      }
    }
    Stream<String> firstSlots = queues.stream().map(it -> ElectionKind.queueSlotPrefix(it) + 1);
    for (String name :
        Stream.concat(jobs.stream().map(ElectionKind.JOB_PREFIX::concat), firstSlots).toList()) {
      ElectionName election = new ElectionName(name).composed();
      if (!hasFence(location, election.value(), election)) {
        missing.add(NO_SCOPE.formatted(election.value()));
      }
    }
    String remedy = NO_TABLE + (commands.isEmpty() ? "" : FOR_RUN + String.join(" && ", commands));
    ProtectionChange change =
        new ProtectedTables(location, options)
            .change("protect", target.table(), protection.sql(), remedy);
    report(change);
    missing.forEach(options.output()::warn);
    return ExitCode.DONE;
  }

  private Optional<String> findOption(String name) {
    return target.findLocation().flatMap(it -> it.findOption(name));
  }

  private TableProtection protection(List<String> named) {
    if (!named.isEmpty() && named.size() != elections.size()) {
      throw CommandFailedException.badInput(
          "--scope and --election do not pair up: give one scope for each election, or none");
    }
    TableProtection protection = TableProtection.of(target.table());
    for (int i = 0; i < elections.size(); i++) {
      protection =
          named.isEmpty() ? protection.election(elections.get(i)) : protection.scope(named.get(i));
    }
    for (String job : jobs) {
      protection = protection.job(job);
    }
    for (String application : queues) {
      protection = protection.queue(application);
    }
    for (String group : groups) {
      protection = protection.shards(group);
    }
    for (String group : lockGroups) {
      protection = protection.locks(group);
    }
    if (protection.scopes().isEmpty()) {
      throw CommandFailedException.badInput(
          "no writer is permitted: add --election, --job, --queue, --shards or --locks");
    }
    return operations.isEmpty()
        ? protection
        : protection.operations(operations.getFirst(), operations.toArray(Operation[]::new));
  }

  /** The trigger compares scopes, so it would admit the leader of the scope's real election. */
  private boolean hasFence(FenceLocation location, String scope, ElectionName election)
      throws Exception {
    Optional<ElectionName> owner = findState(location, scope).map(it -> it.space().election());
    if (owner.isPresent() && !owner.get().composed().equals(election.composed())) {
      throw CommandFailedException.badInput(
          "fence scope '%s' belongs to the election '%s', not to '%s': check --scope and --election"
              .formatted(scope, owner.get(), election));
    }
    return owner.isPresent();
  }

  private Optional<FenceState> findState(FenceLocation location, String scope) throws Exception {
    try (ManagedFence fence = location.withDefault(FenceSettings.SCOPE, scope).open(options)) {
      return location.callWithin(options.timeout(), FailureCode.UNAVAILABLE, fence::findState);
    }
  }

  private void report(ProtectionChange change) {
    ProtectedTable table = change.after().orElseThrow();
    JsonObject object = ProtectedTables.json(table);
    object.addProperty("changed", !change.before().equals(change.after()));
    options.output().answer(() -> ProtectedTables.text(table), () -> object);
    change
        .before()
        .map(ProtectedTables::rule)
        .filter(it -> !it.equals(ProtectedTables.rule(table)))
        .ifPresent(it -> options.output().warn("this replaces the earlier rule: " + it));
  }
}
