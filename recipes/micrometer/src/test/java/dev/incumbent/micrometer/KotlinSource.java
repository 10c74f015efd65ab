package dev.incumbent.micrometer;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jetbrains.kotlin.cli.common.ExitCode;
import org.jetbrains.kotlin.cli.jvm.K2JVMCompiler;

/** Compiles Kotlin against the tests' class path. */
final class KotlinSource {
  private KotlinSource() {}

  /** Returns a loader of the classes. Top-level functions are in {@code ProgramKt}. */
  static URLClassLoader compile(String code, Path directory) throws IOException {
    String source = Files.writeString(directory.resolve("Program.kt"), code).toString();
    String path = System.getProperty("java.class.path");
    String[] arguments = {source, "-no-stdlib", "-cp", path, "-d", directory.toString()};
    assertThat(new K2JVMCompiler().exec(System.err, arguments)).isEqualTo(ExitCode.OK);
    return new URLClassLoader(
        new URL[] {directory.toUri().toURL()}, KotlinSource.class.getClassLoader());
  }
}
