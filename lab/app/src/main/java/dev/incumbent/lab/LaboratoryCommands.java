package dev.incumbent.lab;

import dev.incumbent.cli.CommandSource;
import dev.incumbent.lab.bench.BenchCommand;
import dev.incumbent.lab.command.FaultsCommand;
import dev.incumbent.lab.command.LabCommand;
import dev.incumbent.lab.command.SimulateCommand;
import dev.incumbent.lab.demo.DemoCandidateCommand;
import dev.incumbent.lab.demo.DemoCommand;
import dev.incumbent.lab.demo.RehearseCommand;
import java.util.List;

/** The commands that the laboratory adds to the command line. */
public final class LaboratoryCommands implements CommandSource {
  @Override
  public List<Class<?>> commands() {
    return List.of(
        DemoCommand.class,
        SimulateCommand.class,
        LabCommand.class,
        FaultsCommand.class,
        BenchCommand.class,
        DemoCandidateCommand.class,
        RehearseCommand.class);
  }
}
