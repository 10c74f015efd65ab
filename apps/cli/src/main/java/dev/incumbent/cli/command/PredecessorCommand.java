package dev.incumbent.cli.command;

import picocli.CommandLine.Command;

/** {@code predecessor}: groups its subcommands. */
@Command(
    name = "predecessor",
    synopsisSubcommandLabel = "COMMAND",
    description = "Manages the ended leaderships that a new leader has to fence.",
    subcommands = PredecessorForgetCommand.class)
public final class PredecessorCommand {}
