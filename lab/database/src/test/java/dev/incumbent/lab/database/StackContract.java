package dev.incumbent.lab.database;

import dev.incumbent.hosts.Shell;
import dev.incumbent.lab.database.Cell.Driver;
import dev.incumbent.lab.database.Fault.Repair;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * What every stack must survive. The cells of one driver share a server, and so each fault.
 *
 * <p>The stale write, the restart and the vanished primary each meet the leader inside a
 * transaction. After each fault, a cell must commit again. It then borrows all connections that the
 * elections do not keep, and writes on each. At the end, it closes Incumbent and borrows the whole
 * pool.
 *
 * <p>{@code -Dcells=REGEX} selects the stacks by name, such as {@code agroal_2.*tls}, and {@code
 * -Dremedies=false} leaves out the required settings.
 */
final class StackContract {
  private final Database database;
  private final Network network;
  private final CellGroup cells;
  private Bystanders bystanders;

  private StackContract(Database database, Network network, CellGroup cells) {
    this.database = database;
    this.network = network;
    this.cells = cells;
  }

  /** Returns the failure of each cell that has one. */
  static Map<Cell, String> run(Driver driver, List<Cell> cells, Path parent) throws Exception {
    Path directory = Files.createDirectories(parent.resolve(driver.title)).toAbsolutePath();
    Database database = startWithTls(driver, directory);
    try (Network network = new Network(database.primary().port());
        CellGroup group = new CellGroup(driver, directory)) {
      database.createUser(Cell.USER);
      database.replicate();
      for (Cell cell : cells) {
        database.createSchema(cell.name(), Cell.USER);
        group.launch(cell, network.newAddress());
      }
      new StackContract(database, network, group).run();
      return group.failures();
    } finally {
      database.close();
    }
  }

  private void run() throws Exception {
    cells.require("the first start", "start");
    requireRecovery("the first start");
    for (Repair step :
        List.<Repair>of(this::staleWrite, this::restart, this::demote, this::vanish)) {
      if (!cells.isEmpty()) {
        database.replicate();
        step.run();
      }
    }
    cells.require("the shutdown", "close");
    requireNoHarm("the shutdown");
  }

  private void staleWrite() throws Exception {
    bystanders = Bystanders.beside(database);
    cells.require("a stale write", "hold");
    cells.require("a stale write", "supersede");
    requireRecovery("a stale write");
  }

  private void restart() throws Exception {
    cells.require("a restart", "hold");
    bystanders = new Bystanders(database);
    network.link().cut();
    database.primary().restart();
    bystanders.connect();
    network.link().mend();
    cells.require("a restart", "release");
    requireRecovery("a restart");
  }

  /** The old primary stays up with its sessions, as behind HAProxy. */
  private void demote() throws Exception {
    bystanders = new Bystanders(database);
    database.setReadOnly(true);
    database.switchOver();
    bystanders.connect();
    network.moveTo(database.primary().port());
    requireRecovery("a demoted primary");
  }

  /** No connection is closed, and each leader sends its commit to the host that is gone. */
  private void vanish() throws Exception {
    cells.require("a vanished primary", "hold");
    bystanders = new Bystanders(database);
    network.link().strandConnections();
    database.crash();
    cells.require("a vanished primary", "release");
    database.failOver();
    bystanders.connect();
    network.moveTo(database.primary().port());
    requireRecovery("a vanished primary");
  }

  /** The borrowing also leaves the pool full of idle connections for the next fault. */
  private void requireRecovery(String step) throws Exception {
    cells.require(step, "resume");
    cells.require(step, "borrow");
    requireNoHarm(step);
  }

  private void requireNoHarm(String step) {
    if (bystanders != null && !bystanders.harmed().isEmpty()) {
      cells.failAll(step + ": a cell on this server harmed the sessions " + bystanders.harmed());
    }
  }

  static Database startWithTls(Driver driver, Path directory) throws Exception {
    String key = directory.resolve("server.key").toString();
    String certificate = directory.resolve("server.crt").toString();
    Shell.run(
        "openssl",
        "req",
        "-x509",
        "-newkey",
        "rsa:2048",
        "-nodes",
        "-days",
        "1",
        "-subj",
        "/CN=localhost",
        "-keyout",
        key,
        "-out",
        certificate);
    Disks disks = new Disks(directory, false);
    String[] options = {
      "--ssl-key=" + key,
      "--ssl-cert=" + certificate,
      "--max-connections=400",
      "--connect-timeout=60"
    };
    return switch (driver) {
      case POSTGRESQL ->
          new Postgres(
              disks,
              "ssl=on",
              "ssl_key_file=" + key,
              "ssl_cert_file=" + certificate,
              "max_connections=200");
      case MYSQL -> new Mysql(disks, options);
      case MARIADB -> new Mariadb(disks, options);
    };
  }
}
