package dev.incumbent.lab.faults;

import dev.incumbent.hosts.Host;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Builds the main class and arguments of each process in a run.
 *
 * @param database the JDBC URL, if the run has a database
 */
record ChildArguments(FaultsConfig config, Optional<String> database) {
  static final int PORT = 7480;

  private static final String PROCESS_PACKAGE = "dev.incumbent.lab.faults.process.";

  List<String> server(Host host, String peers, Path data) {
    return List.of(
        PROCESS_PACKAGE + "NodeMain",
        "dev.incumbent.cli.Main",
        "server",
        "--listen",
        host.address() + ":" + PORT,
        "--peers",
        peers,
        "--data",
        data.toString(),
        "--bootstrap",
        config.tls().map(it -> "--credential=" + it.node()).orElse("--insecure-network"));
  }

  List<String> candidate(String uri, Host host, String incarnation) {
    String ttl = Long.toString(config.ttl().toMillis());
    return withDatabase(
        List.of(PROCESS_PACKAGE + "CandidateMain", uri, host.name(), incarnation, ttl));
  }

  List<String> witness(String uri, String candidates, String runners) {
    return withDatabase(List.of(PROCESS_PACKAGE + "WitnessMain", uri, candidates, runners));
  }

  private List<String> withDatabase(List<String> arguments) {
    List<String> all = new ArrayList<>(arguments);
    database.ifPresent(all::add);
    return all;
  }
}
