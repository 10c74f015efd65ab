package dev.incumbent.cli.server;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.incumbent.cli.ExitCode;
import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.cli.ProcessLabel;
import dev.incumbent.cluster.members.ClusterMembers;
import dev.incumbent.cluster.members.MemberList;
import dev.incumbent.monitor.health.ClusterSummary;
import dev.incumbent.output.Output;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code member}: lists and changes the members of the built-in cluster. */
@Command(
    name = "member",
    synopsisSubcommandLabel = "COMMAND",
    description =
        "Lists, adds, removes and replaces nodes of the built-in cluster, and moves its Raft leader.",
    subcommands = {
      MemberCommand.ListMembers.class,
      MemberCommand.AddMember.class,
      MemberCommand.RemoveMember.class,
      MemberCommand.ReplaceMember.class,
      MemberCommand.MoveLeader.class
    })
public final class MemberCommand {
  private static final Duration LIST_TIMEOUT = Duration.ofSeconds(15);
  private static final String CHANGE_HELP =
      "Waits up to 3m, or --timeout. Exits with 2 if the change is not safe, and with 4 if it may"
          + " be incomplete; you can repeat it. The first change raises the format level, after"
          + " which no node can roll back to a release without this command."
          + " Exits with 3 if"
          + " there is no leader, or the new node does not answer or catch up: check both of"
          + " its ports.";

  /** {@code member list}. */
  @Command(
      name = "list",
      description = {
        "Lists the members, whether each is up, and how many more may fail.",
        "Exits with 2 if the addresses answer for different clusters."
      })
  public static final class ListMembers implements Callable<Integer> {
    private final GlobalOptions options;

    public ListMembers(GlobalOptions options) {
      this.options = options;
    }

    @Override
    public Integer call() throws InterruptedException {
      return print(options, members(options, LIST_TIMEOUT).list(), "");
    }
  }

  /** {@code member add}. */
  @Command(
      name = "add",
      description = {
        "Adds a node that was started with 'server --join'. It votes once it has caught up.",
        CHANGE_HELP
      })
  public static final class AddMember implements Callable<Integer> {
    @Parameters(
        index = "0",
        paramLabel = "HOST[:PORT]",
        description = "The new node's --listen address.")
    private String address = "";

    @Mixin private final ForceOption force = new ForceOption();
    private final GlobalOptions options;

    public AddMember(GlobalOptions options) {
      this.options = options;
    }

    @Override
    public Integer call() throws InterruptedException {
      return print(options, force.members(options).add(address), address + " is a member");
    }
  }

  /** {@code member remove}. */
  @Command(
      name = "remove",
      description = {
        "Removes a member. If it is running, it stops and exits with 0.",
        CHANGE_HELP,
        "Exits with 1 if the address is not, or no longer, a member's."
      })
  public static final class RemoveMember implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "HOST[:PORT]", description = "The member's address.")
    private String address = "";

    @Mixin private final ForceOption force = new ForceOption();
    private final GlobalOptions options;

    public RemoveMember(GlobalOptions options) {
      this.options = options;
    }

    @Override
    public Integer call() throws InterruptedException {
      return print(options, force.members(options).remove(address), address + " was removed");
    }
  }

  /** {@code member replace}. */
  @Command(
      name = "replace",
      description = {
        "Replaces a member, running or not, by a node that was started with 'server --join'.",
        CHANGE_HELP,
        "Exits with 1 if neither address is a member's."
      })
  public static final class ReplaceMember implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "OLD", description = "The member's address.")
    private String old = "";

    @Parameters(
        index = "1",
        paramLabel = "NEW",
        description = "The new node's --listen address, which may be the same.")
    private String successor = "";

    @Mixin private final ForceOption force = new ForceOption();
    private final GlobalOptions options;

    public ReplaceMember(GlobalOptions options) {
      this.options = options;
    }

    @Override
    public Integer call() throws InterruptedException {
      return print(
          options,
          force.members(options).replace(old, successor),
          successor + " has taken the place of " + old);
    }
  }

  /** {@code member move-leader}. */
  @Command(
      name = "move-leader",
      description = {
        "Makes a member the Raft leader. Applications with a TTL of 3s or more keep leading.",
        "Waits up to 30s, or --timeout. A node with --preferred-leader takes it back within about 5m."
            + " Exits with 1 if it is not a member, with 2 if it is not up or a replacement is"
            + " incomplete, and with 3 if it does not take over in time."
      })
  public static final class MoveLeader implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "HOST[:PORT]", description = "The member's address.")
    private String address = "";

    private final GlobalOptions options;

    public MoveLeader(GlobalOptions options) {
      this.options = options;
    }

    @Override
    public Integer call() throws InterruptedException {
      return print(options, members(options, Duration.ofSeconds(30)).moveLeader(address), "");
    }
  }

  /** The option that all changes take. */
  static final class ForceOption {
    @Option(
        names = "--force",
        description =
            "Proceed although another member is down, or the only member would bootstrap alone."
                + " A change that would lose the quorum is still rejected.")
    private boolean force;

    ClusterMembers members(GlobalOptions options) {
      ClusterMembers members = MemberCommand.members(options, ClusterMembers.DEFAULT_TIMEOUT);
      return force ? members.forced() : members;
    }
  }

  /** Returns each member's Raft address, by its client address. */
  public static Map<String, String> raftAddresses(GlobalOptions options)
      throws InterruptedException {
    return members(options, LIST_TIMEOUT).list().members().stream()
        .collect(Collectors.toMap(it -> it.address(), it -> it.raftAddress(), (_, next) -> next));
  }

  private static ClusterMembers members(GlobalOptions options, Duration defaultTimeout) {
    return ClusterMembers.of(options.coordinatorUri())
        .withLabel(ProcessLabel.ofThisProcess())
        .withTimeout(options.givenTimeout().orElse(defaultTimeout));
  }

  /**
   * @param done what was changed; empty for a listing
   */
  private static int print(GlobalOptions options, MemberList list, String done) {
    Output output = options.output();
    output.answer(() -> (done.isEmpty() ? "" : done + "\n") + text(list), () -> json(list));
    list.warnings().forEach(warning -> output.warn("warning: " + warning));
    if (!done.isEmpty()) {
      output.aside(
          "running clients follow the change. To start, a client needs a current member in its URI: "
              + uri(list));
    }
    return ExitCode.DONE;
  }

  private static String uri(MemberList list) {
    return list.members().stream()
        .map(it -> it.address().replace("[", "%5B").replace("]", "%5D"))
        .collect(Collectors.joining(",", "incumbent://", ""));
  }

  private static String text(MemberList list) {
    StringBuilder text = new StringBuilder();
    for (MemberList.Member member : list.members()) {
      text.append(
              "%s  %-8s  %s  node %s"
                  .formatted(
                      member.address(),
                      member.leader() ? "leader" : "follower",
                      Output.word(member.health()),
                      member.node()))
          .append('\n');
    }
    return text
        + ClusterSummary.line(list.members().size(), list.failuresTolerated(), list.formatLevel());
  }

  private static JsonObject json(MemberList list) {
    JsonArray members = new JsonArray();
    for (MemberList.Member member : list.members()) {
      JsonObject object = new JsonObject();
      object.addProperty("address", member.address());
      object.addProperty("raftAddress", member.raftAddress());
      object.addProperty("node", member.node());
      object.addProperty("leader", member.leader());
      object.addProperty("health", Output.word(member.health()));
      members.add(object);
    }
    JsonObject object = new JsonObject();
    object.addProperty("cluster", list.cluster());
    object.addProperty("uri", uri(list));
    object.addProperty("formatLevel", list.formatLevel());
    object.addProperty("failuresTolerated", list.failuresTolerated());
    object.add("members", members);
    JsonArray warnings = new JsonArray();
    list.warnings().forEach(warnings::add);
    object.add("warnings", warnings);
    return object;
  }
}
