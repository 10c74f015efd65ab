package dev.incumbent.cli.command;

import picocli.CommandLine.Command;

/** {@code predecessor}: groups its subcommands. */
@Command(
    name = "predecessor",
    synopsisSubcommandLabel = "COMMAND",
    description = "Changes what is remembered of ended leaderships.",
    subcommands = PredecessorForgetCommand.class)
public final class PredecessorCommand {}
