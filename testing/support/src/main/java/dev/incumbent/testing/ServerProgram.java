package dev.incumbent.testing;

import dev.incumbent.lab.servers.ServerBinaries;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** The servers that tests start. A missing one fails the test: it is never skipped. */
public enum ServerProgram {
  INITDB("initdb", "INCUMBENT_TEST_INITDB", "postgresql"),
  PGBOUNCER("pgbouncer", "INCUMBENT_TEST_PGBOUNCER", "postgresql"),
  PGPOOL("pgpool", "INCUMBENT_TEST_PGPOOL", "pools"),
  MARIADBD("mariadbd", "INCUMBENT_TEST_MARIADBD", "mariadb"),
  GARBD("garbd", "INCUMBENT_TEST_GARBD", "mariadb"),
  MYSQLD("mysqld", "MYSQLD", "mysql"),
  ETCD("etcd", "INCUMBENT_TEST_ETCD", "etcd"),
  ETCDCTL("etcdctl", "INCUMBENT_TEST_ETCDCTL", "etcd"),
  CONSUL("consul", "INCUMBENT_TEST_CONSUL", "consul"),
  REDIS("redis-server", "INCUMBENT_TEST_REDIS", "redis"),
  VALKEY("valkey-server", "INCUMBENT_TEST_VALKEY", "redis"),
  MONGOD("mongod", "INCUMBENT_TEST_MONGOD", "mongodb"),
  WEED("weed", "INCUMBENT_TEST_WEED", "s3"),
  /** SeaweedFS 4.09, whose conditional writes are not atomic. */
  OLD_WEED("weed", "INCUMBENT_TEST_OLD_WEED", "s3"),
  MINIO("minio", "INCUMBENT_TEST_MINIO", "s3"),
  DYNALITE("dynalite", "INCUMBENT_TEST_DYNALITE", "dynamodb"),
  CHROMIUM("chromium", "INCUMBENT_TEST_CHROMIUM", "browser"),
  NODE("node", "INCUMBENT_TEST_NODE", "browser"),
  PYTHON("python3", "INCUMBENT_TEST_PYTHON", "languages"),
  /** With SQLAlchemy 2 and a recent Django, which Debian 12 lacks. */
  NEWEST_PYTHON("python3.14", "INCUMBENT_TEST_NEWEST_PYTHON", "languages"),
  GO("go", "INCUMBENT_TEST_GO", "languages"),
  RUFF("ruff", "INCUMBENT_TEST_RUFF", "languages"),
  MYPY("mypy", "INCUMBENT_TEST_MYPY", "languages"),
  ESLINT("eslint", "INCUMBENT_TEST_ESLINT", "languages"),
  JEST("jest", "INCUMBENT_TEST_JEST", "languages"),
  PRISMA("prisma", "INCUMBENT_TEST_PRISMA", "languages"),
  PROMETHEUS("prometheus", "INCUMBENT_TEST_PROMETHEUS", "cli"),
  PROMTOOL("promtool", "INCUMBENT_TEST_PROMTOOL", "cli"),
  KUBE_APISERVER("kube-apiserver", "INCUMBENT_TEST_KUBE_APISERVER", "kubernetes");

  /** Set by plain {@code ./verify}, which must pass on a machine without servers. */
  private static final String FORBIDDEN = "incumbent.test.no.servers";

  private final String file;
  private final String variable;
  private final String suite;

  ServerProgram(String file, String variable, String suite) {
    this.file = file;
    this.variable = variable;
    this.suite = suite;
  }

  /** Returns the file that the environment variable names, or else the installed one. */
  public Path path() {
    if (Boolean.getBoolean(FORBIDDEN)) {
      throw new IllegalStateException(
          "This test starts %s but belongs to no suite. Add @Tag(\"%s\").".formatted(file, suite));
    }
    String named = System.getenv(variable);
    Optional<Path> candidate = named == null ? installed() : Optional.of(Path.of(named));
    return candidate
        .filter(Files::isExecutable)
        .orElseThrow(() ->
            new IllegalStateException(
                "%s was not found. Run ./verify %s, which installs it, or set %s to its path."
                    .formatted(named == null ? file : named, suite, variable)));
  }

  private Optional<Path> installed() {
    // On Debian, the mysqld on the PATH is MariaDB. A weed there has another version.
    if (this == MYSQLD || this == OLD_WEED) {
      return Optional.empty();
    }
    return ServerBinaries.find(file);
  }
}
