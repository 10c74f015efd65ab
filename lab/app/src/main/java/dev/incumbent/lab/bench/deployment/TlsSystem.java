package dev.incumbent.lab.bench.deployment;

import dev.incumbent.cli.dev.ChildProcesses;
import java.nio.file.Path;
import java.util.SortedMap;

/** The default {@link IncumbentSystem}, with mutual TLS on every connection. */
public final class TlsSystem implements ComparedSystem {
  @Override
  public String name() {
    return "incumbent-tls";
  }

  @Override
  public SortedMap<String, String> settings() {
    SortedMap<String, String> settings = new IncumbentSystem().settings();
    settings.put("transport", "mutual TLS 1.3 on both ports, P-256 certificates");
    return settings;
  }

  @Override
  public Deployment open(Path directory) throws InterruptedException {
    return IncumbentDeployment.openWithTls(directory);
  }

  @Override
  public SystemServers servers(ChildProcesses children, Path directory) {
    IncumbentServers servers =
        new IncumbentServers(
            children,
            directory,
            IncumbentSystem.serverJvmOptions(IncumbentSystem.SERVER_JVM_OPTIONS));
    servers.requireTls(directory);
    return servers;
  }
}
