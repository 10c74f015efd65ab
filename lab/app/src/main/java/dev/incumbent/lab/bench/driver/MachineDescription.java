package dev.incumbent.lab.bench.driver;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/**
 * The machine on which a benchmark ran.
 *
 * @param load the one-minute load average before the first process was started; negative if unknown
 */
public record MachineDescription(
    int processors, String java, String os, String fileSystem, double load) {
  /** Describes this machine now. The servers' data will be in {@code directory}. */
  public static MachineDescription now(Path directory) {
    try {
      return new MachineDescription(
          Runtime.getRuntime().availableProcessors(),
          System.getProperty("java.version"),
          System.getProperty("os.name") + " " + System.getProperty("os.version"),
          Files.getFileStore(directory).type(),
          ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage());
    } catch (IOException e) {
      throw new UncheckedIOException("cannot tell the file system of " + directory, e);
    }
  }

  public JsonObject toJson() {
    JsonObject object = new JsonObject();
    object.addProperty("processors", processors);
    object.addProperty("java", java);
    object.addProperty("os", os);
    object.addProperty("fileSystem", fileSystem);
    object.addProperty("load", load);
    return object;
  }

  @Override
  public String toString() {
    return String.format(
        Locale.ROOT,
        "%d processors, Java %s, %s, data on %s, load %.1f before",
        processors,
        java,
        os,
        fileSystem,
        load);
  }
}
