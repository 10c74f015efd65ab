import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Copies the manual for the distribution: {@code java StageManual.java CHECKOUT OUTPUT}.
 *
 * <p>Pages link to files all over the checkout. Each such file is copied to {@code docs/sources},
 * and the link is rewritten. No link leaves {@code docs}, so all of them also work through the
 * package's symbolic link in {@code /usr/share/doc}.
 */
final class StageManual {
  /** A code block, which stays as it is, or the start of a relative link and its path. */
  private static final Pattern LINK =
      Pattern.compile("(?ms)^ *```.*?^ *```|(]\\(|^\\[[^]\\n]+]: | src=\")(?!\\w+:)([^)#\"\\s]+)");

  private static final Pattern NOT_SOURCE =
      Pattern.compile("\\..*|target|build|node_modules|__pycache__|.*\\.egg-info");

  private final Path checkout;
  private final Path output;
  private final Deque<Path> pending = new ArrayDeque<>();

  private StageManual(Path checkout, Path output) {
    this.checkout = checkout;
    this.output = output;
  }

  public static void main(String[] arguments) throws IOException {
    new StageManual(absolute(arguments[0]), absolute(arguments[1])).stage();
  }

  private static Path absolute(String path) {
    return Path.of(path).toAbsolutePath().normalize();
  }

  private void stage() throws IOException {
    for (String page : List.of("README.md", "CHANGELOG.md")) {
      copy(checkout.resolve(page), output.resolve(page));
    }
    pending.add(checkout.resolve("docs"));
    Set<Path> copied = new HashSet<>();
    while (!pending.isEmpty()) {
      Path source = pending.remove();
      if (copied.add(source)) {
        copy(source, destination(source));
      }
    }
  }

  private Path destination(Path source) {
    Path path = checkout.relativize(source);
    return (path.startsWith("docs") ? output : output.resolve("docs/sources")).resolve(path);
  }

  private void copy(Path source, Path destination) throws IOException {
    Files.createDirectories(destination.getParent());
    if (Files.isDirectory(source)) {
      try (Stream<Path> files = Files.list(source)) {
        files
            .filter(it -> !NOT_SOURCE.matcher("" + it.getFileName()).matches())
            .forEach(pending::add);
      }
    } else if (source.toString().endsWith(".md")) {
      Matcher links = LINK.matcher(Files.readString(source));
      Files.writeString(
          destination,
          links.replaceAll(it -> Matcher.quoteReplacement(relink(it, source, destination))));
    } else {
      Files.copy(source, destination);
    }
  }

  private String relink(MatchResult link, Path page, Path copiedPage) {
    if (link.group(2) == null) {
      return link.group();
    }
    Path target = page.resolveSibling(link.group(2)).normalize();
    if (!target.startsWith(checkout) || !Files.exists(target)) {
      throw new IllegalArgumentException(page + " has a broken link to " + link.group(2));
    }
    pending.add(target);
    String path = copiedPage.getParent().relativize(destination(target)).toString();
    return link.group(1) + (path.isEmpty() ? "." : path.replace('\\', '/'));
  }
}
