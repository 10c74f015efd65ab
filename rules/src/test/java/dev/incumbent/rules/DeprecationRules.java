package dev.incumbent.rules;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static dev.incumbent.rules.Classes.haveNo;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.properties.HasAnnotations;
import com.tngtech.archunit.lang.ArchRule;
import java.util.List;
import java.util.stream.Stream;

/**
 * No class uses deprecated API of the JDK or of a library. This replaces javac's warning, which
 * would also report each use of the project's own deprecated internals.
 *
 * <p>It does not see tests, inlined constants, overrides, or libraries that are missing from this
 * module's class path. {@code @SuppressWarnings("deprecation")} exempts its whole source file.
 */
final class DeprecationRules {
  /** The build's Java release. What a newer JDK deprecates has no replacement there yet. */
  private static final int RELEASE = 17;

  private static final List<String> FILES = ProjectFiles.list();

  private DeprecationRules() {}

  static ArchRule nothingUsesDeprecatedLibraries(Layout layout) {
    return classes()
        .should(
            haveNo(
                "use of deprecated API of the JDK or a library",
                type -> uses(layout, type).filter(any -> !isSuppressed(type))));
  }

  private static Stream<String> uses(Layout layout, JavaClass type) {
    Stream<String> types =
        type.getDirectDependenciesFromSelf().stream()
            .filter(use -> isDeprecated(layout, use.getTargetClass(), use.getTargetClass()))
            .map(Dependency::getDescription);
    Stream<String> members =
        type.getAccessesFromSelf().stream()
            .filter(
                use ->
                    use.getTarget().resolveMember().stream()
                        .anyMatch(member -> isDeprecated(layout, member.getOwner(), member)))
            .map(JavaAccess::getDescription);
    return Stream.concat(types, members);
  }

  private static boolean isDeprecated(Layout layout, JavaClass owner, HasAnnotations<?> target) {
    if (layout.owns(owner) || !target.isAnnotatedWith(Deprecated.class)) {
      return false;
    }
    String since = target.getAnnotationOfType(Deprecated.class).since();
    boolean ofJdk = owner.getName().matches("(javax?|jdk|com\\.sun)\\..*");
    return !(ofJdk && since.matches("\\d+") && Integer.parseInt(since) > RELEASE);
  }

  private static boolean isSuppressed(JavaClass type) {
    String source = "/" + type.getName().split("\\$", 2)[0].replace('.', '/') + ".java";
    return FILES.stream()
        .filter(file -> file.endsWith(source))
        .anyMatch(file -> ProjectFiles.read(file).contains("@SuppressWarnings(\"deprecation\")"));
  }
}
