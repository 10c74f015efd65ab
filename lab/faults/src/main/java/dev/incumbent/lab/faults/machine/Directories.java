package dev.incumbent.lab.faults.machine;

import dev.incumbent.hosts.Shell;
import java.nio.file.Path;

/** Operations on whole directories. */
public final class Directories {
  private Directories() {}

  /** Renames a directory within its file system. */
  public static void move(Path from, Path to) {
    Shell.run("mv", "-T", from.toString(), to.toString());
  }

  /** Copies a directory's contents into a new or empty directory. */
  public static void copy(Path from, Path to) {
    Shell.run("cp", "-aT", "--sparse=never", from.toString(), to.toString());
  }

  /** Creates an empty directory. */
  public static void create(Path directory) {
    Shell.run("mkdir", directory.toString());
  }

  /** Deletes a directory recursively, if it exists. */
  public static void delete(Path directory) {
    Shell.run("rm", "-rf", directory.toString());
  }

  /** Returns a directory's disk usage. */
  static long kilobytes(Path directory) {
    return Long.parseLong(Shell.run("du", "-sk", directory.toString()).split("\t", 2)[0]);
  }
}
