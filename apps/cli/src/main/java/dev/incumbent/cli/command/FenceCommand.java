package dev.incumbent.cli.command;

import dev.incumbent.cli.fence.FenceMoveCommand;
import picocli.CommandLine.Command;

/** {@code fence}: groups the commands that manage fences. */
@Command(
    name = "fence",
    description = "Moves or retires the fences of an election.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {FenceMoveCommand.class, FenceRetireCommand.class})
public final class FenceCommand {}
