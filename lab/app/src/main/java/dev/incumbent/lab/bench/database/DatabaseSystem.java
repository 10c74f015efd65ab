package dev.incumbent.lab.bench.database;

import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.election.Revocation;
import dev.incumbent.lab.bench.deployment.BenchProcesses;
import dev.incumbent.lab.bench.deployment.ComparedSystem;
import dev.incumbent.lab.bench.deployment.Deployment;
import dev.incumbent.lab.bench.deployment.IncumbentSystem;
import dev.incumbent.lab.bench.deployment.SystemServers;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.TreeMap;

/** The ways to elect a leader in a database that {@link DatabaseCrashBenchmark} compares. */
enum DatabaseSystem {
  FAST_FAILOVER,
  LEASE,
  ADVISORY_LOCK;

  /** It runs on the user's database, so it has no servers to deploy. */
  record Compared(DatabaseSystem system, boolean isMysql) implements ComparedSystem {
    @Override
    public String name() {
      return switch (system) {
        case FAST_FAILOVER -> "incumbent";
        case LEASE -> "incumbent-lease";
        case ADVISORY_LOCK -> "advisory-lock";
      };
    }

    @Override
    public SortedMap<String, String> settings() {
      SortedMap<String, String> settings = new TreeMap<>();
      settings.put(
          "candidates", "2 JVMs, " + String.join(" ", BenchProcesses.CANDIDATE_JVM_OPTIONS));
      if (system == ADVISORY_LOCK) {
        String function = isMysql ? "GET_LOCK" : "pg_try_advisory_lock";
        settings.put("session", function + " every " + DatabaseCandidate.LOCK_POLL_MILLIS + " ms");
        settings.put("fence", "none, and no token");
      } else {
        settings.put(
            "session",
            system == FAST_FAILOVER
                ? IncumbentSystem.session(Revocation.ON_SUSPICION) + ", fast failover"
                : IncumbentSystem.session(Revocation.AFTER_LEASE));
        settings.put("fence", "the JDBC fence, claimed before the work starts");
      }
      return settings;
    }

    @Override
    public Deployment open(Path directory) {
      throw new UnsupportedOperationException("the database is not the benchmark's");
    }

    @Override
    public SystemServers servers(ChildProcesses children, Path directory) {
      throw new UnsupportedOperationException("the database is not the benchmark's");
    }
  }
}
