package dev.incumbent.cli.command;

import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.cli.ExitCode;
import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.cli.fence.ContentWrite;
import dev.incumbent.cli.fence.FenceLocation;
import dev.incumbent.election.FencedStore;
import dev.incumbent.fencing.TokenSpace;
import dev.incumbent.fencing.WriterIdentity;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code fence put}: replaces a file or an object under the token of a {@code run} (S-3). */
@Command(
    name = "put",
    customSynopsis = {
      "incumbent fence put [OPTIONS] NAME FILE|-",
      "       incumbent fence put [OPTIONS] NAME -- COMMAND [ARGUMENT...]"
    },
    description = {
      "Writes a file through a fence, whole or not at all, unless a newer leader has claimed it.",
      "Call it from the command of 'incumbent run --fence'. The content is that of FILE, of stdin "
          + "(-), or the output of COMMAND.",
      "Prefer COMMAND to a pipe: its output is written only if it exits with 0. The partial "
          + "output of a program that fails in a pipe looks complete, and is written. An empty pipe is rejected."
    },
    footer = {
      "",
      "Exit codes:",
      "  0  written",
      "  1  rejected: the token does not hold the fence",
      "  2  bad input, or the fence is missing or belongs to another election",
      "  3  the store is unreachable",
      "  4  unknown: the file has either its old or its new content",
      "  5  COMMAND failed, or the content could not be read or stored",
      "After 1, 2, 3 and 5, nothing was written."
    })
public final class FencePutCommand implements Callable<Integer> {
  /** Only {@code run} knows the lease. It stops this process before the lease ends. */
  private static final Duration ASSUMED_REMAINING = Duration.ofHours(1);

  @Parameters(index = "0", paramLabel = "NAME", description = "The file's name in the fence.")
  private String name = "";

  @Parameters(
      index = "1..*",
      paramLabel = "SOURCE",
      description = "A file, - for stdin, or -- followed by a command.")
  private List<String> source = List.of();

  @Option(
      names = "--url",
      paramLabel = "URI",
      description = "A file:, s3: or redis: fence. Default: $" + FenceLocation.VARIABLE + ".")
  private @Nullable String url;

  @Option(
      names = "--cluster",
      paramLabel = "ID",
      description = "The election's cluster id. Default: $" + WriterOptions.CLUSTER_VARIABLE + ".")
  private @Nullable String cluster;

  @Mixin private final WriterOptions writer = new WriterOptions();
  @Spec private @Nullable CommandSpec spec;

  private final GlobalOptions options;

  public FencePutCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public Integer call() throws Exception {
    List<String> typed =
        Objects.requireNonNull(spec).root().commandLine().getParseResult().originalArgs();
    int separator = typed.indexOf("--");
    boolean isCommand = separator >= 0 && typed.size() - separator - 1 == source.size();
    if (source.isEmpty() || (source.size() > 1 && !isCommand)) {
      throw CommandFailedException.badInput(
          "'fence put NAME' needs one source: a file, - for stdin, or -- and a command");
    }
    ContentWrite write = write(options.surroundings().environment());
    if (isCommand) {
      write.fromCommand(source, options);
    } else if (source.getFirst().equals("-")) {
      write.fromStdin(options);
    } else {
      write.fromFile(source.getFirst(), options);
    }
    return ExitCode.DONE;
  }

  private ContentWrite write(Map<String, String> environment) {
    FencedStore.Writer given = writer.resolve(environment);
    String id =
        WriterOptions.required(cluster, "--cluster", WriterOptions.CLUSTER_VARIABLE, environment);
    String fence = url != null ? url : environment.getOrDefault(FenceLocation.VARIABLE, "");
    if (fence.isEmpty()) {
      throw CommandFailedException.badInput(
          "--url is missing: pass the fence's URI. It is optional only under an 'incumbent run'"
              + " that has exactly one file:, s3: or redis: --fence, with no user or secret in"
              + " its URI");
    }
    TokenSpace space = new TokenSpace(id, given.election());
    return new ContentWrite(
        FenceLocation.of(fence),
        new WriterIdentity(space, given.token(), given.grant(), () -> ASSUMED_REMAINING),
        name);
  }
}
