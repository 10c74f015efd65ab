package dev.incumbent.lab.database;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Loads Agroal 2, and a second copy of Incumbent that sees it instead of Agroal 3. */
final class AgroalTwoLoader extends URLClassLoader {
  static final AgroalTwoLoader INSTANCE = new AgroalTwoLoader();

  private AgroalTwoLoader() {
    super(urls(), AgroalTwoLoader.class.getClassLoader());
  }

  private static URL[] urls() {
    // The build copies the jars there.
    try (Stream<Path> jars = Files.list(Path.of("target", "agroal-2"))) {
      Stream<Path> classPath =
          Stream.of(System.getProperty("java.class.path").split(File.pathSeparator)).map(Path::of);
      List<URL> urls = new ArrayList<>();
      for (Path entry : Stream.concat(jars, classPath).toList()) {
        urls.add(entry.toUri().toURL());
      }
      return urls.toArray(URL[]::new);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  protected synchronized Class<?> loadClass(String name, boolean resolve)
      throws ClassNotFoundException {
    if (!name.startsWith("io.agroal.") && !name.startsWith("dev.incumbent.")) {
      return super.loadClass(name, resolve);
    }
    Class<?> loaded = findLoadedClass(name);
    return loaded != null ? loaded : findClass(name);
  }
}
