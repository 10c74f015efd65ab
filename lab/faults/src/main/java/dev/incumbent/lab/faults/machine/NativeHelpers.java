package dev.incumbent.lab.faults.machine;

import dev.incumbent.hosts.Shell;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Compiles this module's C sources on the machine that runs them. */
final class NativeHelpers {
  private NativeHelpers() {}

  /** Returns the preload library that injects clock and sync faults ({@code bend.c}). */
  static Path shim(Path directory) {
    return compile(directory, "bend", List.of("-shared", "-fPIC"), "-ldl");
  }

  /** Returns the library that tracks synced data ({@code shadow.c}). It is preloaded first. */
  static Path shadow(Path directory) {
    return compile(directory, "shadow", List.of("-shared", "-fPIC"), "-ldl");
  }

  /** Returns the program that delays packets ({@code delay.c}). */
  static Path delay(Path directory) {
    return compile(directory, "delay", List.of(), "-lnetfilter_queue");
  }

  private static Path compile(Path directory, String name, List<String> flags, String library) {
    Path source = directory.resolve(name + ".c");
    Path target = directory.resolve(name);
    if (Files.exists(target)) {
      return target;
    }
    try (InputStream in = NativeHelpers.class.getResourceAsStream(name + ".c")) {
      if (in == null) {
        throw new IOException("the resource " + name + ".c is missing");
      }
      Files.copy(in, source);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    List<String> command = new ArrayList<>(List.of("gcc", "-O2", "-Wall", "-Werror"));
    command.addAll(flags);
    command.addAll(List.of("-o", target.toString(), source.toString(), library));
    Shell.run(command);
    return target;
  }
}
