package dev.incumbent.rules;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** What the runnable jar must not contain: lab code, and classes that are broken on purpose. */
final class ShippedJar {
  private static final String HOSTS = "dev/incumbent/hosts/";
  private static final Pattern HOSTS_TYPE = Pattern.compile(HOSTS + "[A-Z]\\w*");
  private static final Pattern LAB_ENTRY =
      Pattern.compile("dev/incumbent/((lab|history|kit|test|testing|examples)/.*[^/]|.*\\.c)");

  private ShippedJar() {}

  /**
   * The classes of {@code breaks} that {@code shipped} has as they are there, or has not at all: a
   * broken class that replaces nothing breaks nothing.
   */
  static List<String> brokenClasses(Path shipped, Path breaks) {
    List<String> found = new ArrayList<>();
    try (JarFile real = open(shipped);
        JarFile broken = open(breaks)) {
      for (JarEntry entry : broken.stream().filter(ShippedJar::isClass).toList()) {
        JarEntry twin = real.getJarEntry(entry.getName());
        if (twin == null || Arrays.equals(bytes(real, twin), bytes(broken, entry))) {
          found.add(entry.getName());
        }
      }
      return found;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * The entries that only the lab or tests need: their packages, C sources, and the classes of
   * {@code apps/hosts} that no other shipped module uses, directly or indirectly.
   */
  static List<String> labCode(Path shipped) {
    try (JarFile jar = open(shipped)) {
      Set<String> used = usedHostsTypes(jar);
      return jar.stream()
          .filter(entry ->
              LAB_ENTRY.matcher(entry.getName()).matches()
                  || hostsType(entry).filter(type -> !used.contains(type)).isPresent())
          .map(JarEntry::getName)
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Set<String> usedHostsTypes(JarFile jar) throws IOException {
    List<JarEntry> ours =
        jar.stream()
            .filter(it -> isClass(it) && it.getName().startsWith("dev/incumbent/"))
            .toList();
    Set<String> used = new HashSet<>();
    int before;
    do {
      before = used.size();
      for (JarEntry entry : ours) {
        if (hostsType(entry).map(used::contains).orElse(true)) {
          // A class file names each type that it uses in its constant pool.
          String text = new String(bytes(jar, entry), StandardCharsets.ISO_8859_1);
          HOSTS_TYPE.matcher(text).results().forEach(type -> used.add(type.group()));
        }
      }
    } while (used.size() > before);
    return used;
  }

  /** The top-level type of {@code apps/hosts} that the entry belongs to. */
  private static Optional<String> hostsType(JarEntry entry) {
    return HOSTS_TYPE.matcher(entry.getName()).results().map(MatchResult::group).findFirst();
  }

  /** The Maven groups in the output of {@code dependency:list} that the licence page omits. */
  static List<String> groupsWithoutLicence(String bundled, String page) {
    return bundled
        .lines()
        .filter(line -> line.contains(":jar:"))
        .map(line -> line.substring(0, line.indexOf(':')).strip())
        .filter(group -> !page.contains("`" + group + "`"))
        .distinct()
        .toList();
  }

  /** How many classes a jar has. */
  static long classes(Path jar) {
    try (JarFile file = open(jar)) {
      return file.stream().filter(ShippedJar::isClass).count();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static JarFile open(Path jar) throws IOException {
    if (!Files.isRegularFile(jar)) {
      throw new IllegalStateException(jar + " is missing: run `mvn verify`, which packs it first");
    }
    return new JarFile(jar.toFile());
  }

  private static boolean isClass(JarEntry entry) {
    return entry.getName().endsWith(".class") && !entry.getName().endsWith("package-info.class");
  }

  private static byte[] bytes(JarFile jar, JarEntry entry) throws IOException {
    return jar.getInputStream(entry).readAllBytes();
  }
}
