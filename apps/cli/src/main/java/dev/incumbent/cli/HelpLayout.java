package dev.incumbent.cli;

import static java.util.Map.entry;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Lays out {@code --help}: commands and options by task, an example, and the global options last.
 */
final class HelpLayout extends Help {
  /** A heading and its commands' names. A command that is in no group goes into the last one. */
  private record Group(String heading, String names) {}

  private static final List<Group> GROUPS =
      List.of(
          new Group("Run work on one replica", "run agent jobs"),
          new Group("Inspect", "status doctor list show observe wait check ui exporter"),
          new Group("Control an election", "handover pause resume revoke"),
          new Group("Repair an election", "confirm-dead predecessor raise-floor delete-election"),
          new Group("Fence and store data", "fence put get delete schema"),
          new Group(
              "Operate the built-in cluster", "dev server member clients certs backup restore"),
          new Group("Other commands", "gameday completion help version"));

  /**
   * The options of the commands that have many, as "command: heading: names". Any others follow in
   * the order of their declaration, so declare the common ones first.
   */
  private static final String OPTION_GROUPS =
      """
      run: Common options: at every cron wait max-runtime fence as ttl
      run: Schedules: zone force max-attempts on-unknown overdue-after once adjust-for-dst secondary
      run: Stopping the command: grace linger on-loss max-tenure lock-delay
      run: Choosing the leader: priority prefer-after prefer-interval
      run: Health checks: health health-period health-timeout health-hold
      server: Common options: config listen data peers bootstrap join check
      server: Network and security: credential insecure-network bind raft-port http
      gameday: Common options: election yes html
      gameday: Objectives: slo-leaderless slo-promotion slo-unavailable
      """;

  /** The arguments of one example, by command. */
  static final Map<String, String> EXAMPLES =
      Map.ofEntries(
          entry("", "run nightly --at 02:00 -- ./backup.sh"),
          entry("run", "run orders -- ./process-orders"),
          entry("agent", "agent --coordinator jdbc:postgresql://db/shop"),
          entry("jobs", "jobs list --url jdbc:postgresql://db/shop"),
          entry("jobs history", "jobs history settle --url jdbc:postgresql://db/shop"),
          entry("jobs cancel", "jobs cancel settle --url jdbc:postgresql://db/shop"),
          entry("jobs run", "jobs run settle --url jdbc:postgresql://db/shop"),
          entry("status", "status --coordinator incumbent://a,b,c"),
          entry("doctor", "doctor --coordinator jdbc:postgresql://db/shop"),
          entry("list", "list --prefix orders/"),
          entry("show", "show orders"),
          entry("observe", "observe orders --json"),
          entry("wait", "wait orders --timeout 30s"),
          entry("check", "check orders --token 41"),
          entry("ui", "ui --prefix job/"),
          entry("exporter", "exporter --http 127.0.0.1:9470"),
          entry("handover", "handover orders --to host-b"),
          entry("pause", "pause orders --revoke"),
          entry("resume", "resume orders"),
          entry("revoke", "revoke orders --token 41"),
          entry("fence", "fence show --url file:///srv/reports"),
          entry("fence create", "fence create --url file:///srv/reports --election reports"),
          entry("fence protect", "fence protect shipment --election ship --print"),
          entry("get", "get cursor"),
          entry("schema", "schema jdbc:postgresql:"),
          entry("dev", "dev --nodes 3"),
          entry("server", "server --listen 127.0.0.1:7480 --data data --bootstrap"),
          entry("member", "member replace c d"),
          entry("clients", "clients --credential admin.pem"),
          entry("certs", "certs init pki"),
          entry("certs issue", "certs issue orders --ca pki --lead orders --out orders.pem"),
          entry("backup", "backup incumbent.bak"),
          entry("restore", "restore incumbent.bak --data /var/lib/incumbent"));

  private HelpLayout(CommandSpec command, ColorScheme colors) {
    super(command, colors);
  }

  /** Applies the layout to a command line that has all its commands. */
  static void install(CommandLine top) {
    top.setHelpFactory(HelpLayout::new);
    List<String> keys = new ArrayList<>(top.getHelpSectionKeys());
    keys.add("example");
    keys.add("global");
    top.setHelpSectionKeys(keys);
    Map<String, CommandLine.IHelpSectionRenderer> sections =
        new LinkedHashMap<>(top.getHelpSectionMap());
    sections.put("example", help -> ((HelpLayout) help).example());
    sections.put("global", help -> ((HelpLayout) help).globalOptions());
    top.setHelpSectionMap(sections);
  }

  private boolean isTop() {
    return commandSpec().parent() == null;
  }

  private List<OptionSpec> own(List<OptionSpec> options) {
    return options.stream()
        .filter(it -> !it.hidden())
        .filter(it -> !isTop() && !it.inherited() && !it.usageHelp() && !it.versionHelp())
        .toList();
  }

  @Override
  protected Ansi.Text createDetailedSynopsisOptionsText(
      Collection<ArgSpec> done,
      List<OptionSpec> options,
      Comparator<OptionSpec> order,
      boolean cluster) {
    return super.createDetailedSynopsisOptionsText(done, own(options), order, cluster);
  }

  @Override
  public String optionList() {
    List<OptionSpec> rest = new ArrayList<>(own(commandSpec().options()));
    StringBuilder text = new StringBuilder();
    for (String line : OPTION_GROUPS.lines().toList()) {
      String[] group = line.split(": ", 3);
      if (commandSpec().qualifiedName().equals("incumbent " + group[0])) {
        var members = Stream.of(group[2].split(" ")).map(commandSpec()::findOption).toList();
        rest.removeAll(members);
        text.append("%n%s:%n%s".formatted(group[1], optionListExcludingGroups(members)));
      }
    }
    String heading = text.isEmpty() ? "" : "%nOther options:%n".formatted();
    return text + heading + optionListExcludingGroups(rest);
  }

  @Override
  public String commandListHeading(Object... parameters) {
    return isTop() ? "" : super.commandListHeading(parameters);
  }

  @Override
  public String commandList() {
    if (!isTop()) {
      return super.commandList();
    }
    Map<String, Help> rest = new LinkedHashMap<>(subcommands());
    StringBuilder text = new StringBuilder();
    for (Group group : GROUPS) {
      Map<String, Help> members = new LinkedHashMap<>();
      for (String name : group.names().split(" ", -1)) {
        Help command = rest.remove(name);
        if (command != null) {
          members.put(name, command);
        }
      }
      if (group.equals(GROUPS.getLast())) {
        members.putAll(rest);
      }
      text.append("%n%s:%n%s".formatted(group.heading(), commandList(members)));
    }
    return text.toString();
  }

  private String example() {
    String example = EXAMPLES.get(commandSpec().qualifiedName().replaceFirst("incumbent ?", ""));
    return example == null ? "" : "%nExample:%n  incumbent %s%n".formatted(example);
  }

  private String globalOptions() {
    return "%nGlobal options".formatted()
        + (isTop()
            ? ", before or after the command:%n%s"
                .formatted(optionListExcludingGroups(commandSpec().options()))
            : ", such as --coordinator and --json: see 'incumbent --help'.%n".formatted());
  }
}
