package dev.incumbent.lab;

import dev.incumbent.cli.CommandFailedException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;

/**
 * A class that child processes can load in a faulty version. The faulty versions are in a jar that
 * is built only in a checkout and never shipped. The launcher puts it last on the class path, so
 * this process never loads them itself.
 *
 * @param file the path of the class file
 */
public record FaultyClassFile(String file) {
  /**
   * Checks that the faulty version is on the class path.
   *
   * @param optionValue the value of {@code --break}
   * @throws CommandFailedException as bad input, if it is not
   */
  public void requirePresent(String optionValue) {
    if (versions().size() < 2) {
      throw CommandFailedException.badInput(
          "--break "
              + optionValue
              + " requires the faulty implementations, which this jar does not contain: run"
              + " ./incumbent in a source checkout");
    }
  }

  /**
   * Writes the faulty version below {@code directory}, and returns the class path entry that
   * contains it.
   */
  public Path extractTo(Path directory) {
    List<URL> versions = versions();
    Path entry = directory.resolve("broken");
    Path target = entry.resolve(file);
    try (InputStream faulty = versions.getLast().openStream()) {
      Files.createDirectories(target.getParent());
      Files.copy(faulty, target);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write " + target, e);
    }
    return entry;
  }

  /** The versions of the class in class path order, the real one first. */
  private List<URL> versions() {
    try {
      return Collections.list(FaultyClassFile.class.getClassLoader().getResources(file));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the class path", e);
    }
  }
}
