package dev.incumbent.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import seeded.api.Accident;
import seeded.api.Chosen;
import seeded.api.Marked;
import seeded.api.MarkedInFinalClass;
import seeded.api.MarkedMethods;
import seeded.api.internal.Exposed;
import seeded.api.internal.Shared;
import seeded.api.internal.below.Unmarked;

class JavaApiTest {
  /** What changes, the type before and after, and what the gate says of it. */
  private static final String SEEDS =
      """
      removed type | class A {} | class B {} | A is gone
      class made an interface | class A { private A() {} } | interface A {} | A no longer has: class
      removed supertype | class A implements Runnable { public void run() {} } | class A { public void run() {} } | A no longer has: is a java.lang.Runnable
      narrower type parameter | interface A<T> {} | interface A<T extends Number> {} | A no longer has: interface <T extends java.lang.Object>
      class made final | class A {} | final class A {} | A no longer has: may be extended
      class made abstract | class A {} | abstract class A {} | A no longer has: new()
      interface made sealed | interface A {} | sealed interface A {} record B() implements A {} | A no longer has: may be extended
      interface no longer sealed | sealed interface A {} record B() implements A {} | interface A {} | A no longer has: sealed
      removed method | interface A { int a(); } | interface A {} | A no longer has: int a()
      hidden method | class A { public void a() {} } | class A { void a() {} } | A no longer has: void a()
      other result | interface A { int a(); } | interface A { long a(); } | A no longer has: int a()
      other argument | interface A { void a(int b); } | interface A { void a(long b); } | A no longer has: void a(int)
      other type argument | interface A { void a(Class<String> b); } | interface A { void a(Class<Long> b); } | A no longer has: void a(java.lang.Class<java.lang.String>)
      array for a variable number | interface A { void a(int... b); } | interface A { void a(int[] b); } | A no longer has: void a(int...)
      method no longer static | final class A { public static void a() {} } | final class A { public void a() {} } | A no longer has: static void a()
      new checked exception | interface A { void a(); } | interface A { void a() throws Exception; } | A no longer has: void a()
      checked exception never thrown | interface A { void a() throws Exception; } | interface A { void a(); } | A no longer has: void a() throws java.lang.Exception
      result that may be null | interface A { String a(); } | interface A { @org.jspecify.annotations.Nullable String a(); } | A no longer has: java.lang.String a()
      method made final | class A { public void a() {} } | class A { public final void a() {} } | A no longer has: may override a()
      new abstract method | interface A {} | interface A { void a(); } | A has a new demand: must implement a()
      new inherited abstract method | interface A {} | interface A extends Runnable {} | A has a new demand: must implement run()
      default made abstract | interface A { default void a() {} } | interface A { void a(); } | A has a new demand: must implement a()
      only abstract method made default | interface A { void a(); } | interface A { default void a() {} } | A no longer has: may be a lambda
      new protected abstract method | abstract class A {} | abstract class A { protected abstract void a(); } | A has a new demand: must implement a()
      removed constructor | class A { public A(int a) {} } | class A { public A(long a) {} } | A no longer has: new(int)
      other constant | interface A { int B = 1; } | interface A { int B = 2; } | A no longer has: static final int B = 1
      other type of a field | class A { public int a; } | class A { public long a; } | A no longer has: int a
      removed enum constant | enum A { B, C } | enum A { B } | A no longer has: static final A C
      record without its old constructor | record A(int a) {} | record A(int a, int b) {} | A no longer has: new(int)
      renamed record component | record A(int a) {} | record A(int b) {} | A no longer has: int a()
      swapped record components | record A(int a, int b) {} | record A(int b, int a) {} | A no longer has: a comes before b
      new element without a default | @interface A {} | @interface A { int a(); } | A has a new demand: must give a
      other default of an element | @interface A { int a() default 1; } | @interface A { int a() default 2; } | A no longer has: a defaults to [1]
      narrower target | @interface A {} | @java.lang.annotation.Target({}) @interface A {} | A no longer has: may annotate a METHOD
      shorter retention | @java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy.RUNTIME) @interface A {} | @interface A {} | A no longer has: is retained at run time
      record made a class | record A() {} | final class A {} | A no longer has: is a java.lang.Record
      change of a type that is only mentioned | interface A { B b(); } public interface B { int b(); } | interface A { B b(); } public interface B { long b(); } | B no longer has: int b()
      new method, constant | class A {} | class A { public void a() {} public static final int B = 1; } | nothing
      new default method | interface A { int a(); } | interface A { int a(); default int b() { return 1; } } | nothing
      method given a default | interface A { int a(); int b(); } | interface A { int a(); default int b() { return 1; } int c = 1; } | nothing
      record that keeps its old constructor | record A(int a, int c) {} | record A(int a, int b, int c) { public A(int a, int c) { this(a, 0, c); } } | nothing
      new element with a default | @interface A { int a(); } | @interface A { int a(); int b() default 1; } | nothing
      element given a default | @interface A { int a(); } | @interface A { int a() default 1; } | nothing
      new enum constant | enum A { B } | enum A { B, C } | nothing
      class no longer final | final class A { public void a() {} } | class A { public void a() {} } | nothing
      method moved to a superclass | class A { public void a() {} } | class B { public void a() {} } public static class A extends B {} | nothing
      method moved to a hidden superclass | class A { public void a() {} } | class A extends B {} static class B { public void a() {} } | nothing
      class made a record | final class A { public A() {} } | record A() {} | nothing
      """;

  private static final String LIST = "rules/src/test/resources/api/java.txt";

  private static final String UNLISTED =
      """
      These types are not listed as API:
      %s
      Make each one package-private, or mark it or its package @ApiStatus.Internal and keep it out of the API's signatures.
      If users need it in order to follow the docs, add its name to %s, with the indented line "unreleased" below it.\
      """;

  private static final List<String> FILES = ProjectFiles.list();

  private static final Set<String> SEEDED_MARKS =
      InternalMarks.of(Classes.seeded(new Layout("seeded.api")));

  /** What users name in their builds; the types may move, if these bring them along. */
  private static final List<String> ARTIFACTS =
      List.of(
          "incumbent",
          "incumbent-bom",
          "incumbent-jobs",
          "incumbent-shards",
          "incumbent-test",
          "incumbent-spring-boot-starter",
          "incumbent-spring",
          "incumbent-spring-boot3",
          "incumbent-spring-boot4",
          "incumbent-micrometer",
          "incumbent-quarkus",
          "incumbent-api",
          "incumbent-core",
          "incumbent-client",
          "incumbent-cluster",
          "incumbent-coordinator-jdbc",
          "incumbent-coordinator-etcd",
          "incumbent-coordinator-zookeeper",
          "incumbent-coordinator-kubernetes",
          "incumbent-coordinator-consul",
          "incumbent-coordinator-redis",
          "incumbent-coordinator-mongodb",
          "incumbent-coordinator-s3",
          "incumbent-coordinator-dynamodb",
          "incumbent-fence-jdbc",
          "incumbent-fence-files",
          "incumbent-fence-redis",
          "incumbent-fence-zookeeper",
          "incumbent-fence-etcd",
          "incumbent-fence-http",
          "incumbent-fence-mongodb",
          "incumbent-fence-s3",
          "incumbent-fence-kafka",
          "incumbent-fencing-actions",
          "incumbent-fence-kit",
          "incumbent-coordinator-kit");

  private static final String NOT_INSTALLED = "<maven.install.skip>true<";

  private static final Pattern ARTIFACT =
      Pattern.compile("(?m)^ {2}<artifactId>(.*?)</artifactId>");

  @Test
  void everyPublicTypeIsInternalOrListedAndEveryListedOneKeepsWorking() {
    List<Class<?>> types = new ArrayList<>();
    ArtifactsTest.publishedModules().forEach(module -> types.addAll(publicTypes(module)));
    Set<String> autoConfigurations =
        FILES.stream()
            .filter(file -> file.matches("spring/.*/src/main/.*AutoConfiguration\\.imports"))
            .flatMap(file -> ProjectFiles.read(file).lines())
            .collect(Collectors.toSet());
    check(
        types,
        InternalMarks.of(Classes.PROJECT),
        autoConfigurations,
        ProjectFiles.ROOT.resolve(LIST),
        Boolean.getBoolean("api.write"));
  }

  /** Fails if the module is not on the class path, where no gate would see it. */
  private static List<Class<?>> publicTypes(String module) {
    String sources = module + "/src/main/java/";
    Set<String> names =
        FILES.stream()
            .filter(file -> file.startsWith(sources) && !file.endsWith("-info.java"))
            .map(file -> file.substring(sources.length()).replace(".java", "").replace('/', '.'))
            .collect(Collectors.toSet());
    assertThat(names)
        .as("the classes of %s, which rules/pom.xml must depend on", module)
        .allMatch(Classes.PROJECT::contain);
    return Classes.PROJECT.stream()
        .filter(type -> names.contains(outermost(type.getName())))
        .filter(type -> type.getModifiers().contains(JavaModifier.PUBLIC))
        .<Class<?>>map(JavaClass::reflect)
        .toList();
  }

  /**
   * Checks that each type is either listed or marked as internal, and then that the listed ones
   * keep their promises. In this order, recording never adds a type to the list.
   *
   * @param autoConfigurations neither listed nor marked, because only their names are stable
   */
  private static void check(
      List<Class<?>> types,
      Set<String> internal,
      Set<String> autoConfigurations,
      Path list,
      boolean write) {
    Promises listed = Promises.parse(ProjectFiles.read(list.toString()));
    assertThat(internal.stream().filter(it -> listed.has(it) || autoConfigurations.contains(it)))
        .as(
            "These types are listed as API. Remove @ApiStatus.Internal from them and their packages")
        .isEmpty();
    Promises api = JavaApi.of(types, type -> listed.has(type.getName()), internal);
    List<String> faults = new ArrayList<>();
    for (Class<?> type : types) {
      String name = type.getName();
      if (!JavaApi.isVisible(type) || listed.has(name)) {
        continue;
      }
      if (api.has(name) || listed.has(outermost(name))) {
        faults.add(name + " is exposed by a listed type");
      } else if (!internal.contains(name) && !autoConfigurations.contains(outermost(name))) {
        faults.add(name + " is public");
      }
    }
    if (!faults.isEmpty()) {
      throw new AssertionError(UNLISTED.formatted(String.join("\n", faults), LIST));
    }
    api.check(list, write);
  }

  private static String outermost(String name) {
    return name.split("\\$", 2)[0];
  }

  @Test
  void rejectsAnUnlistedPublicTypeEvenWhileRecording(@TempDir Path directory) throws Exception {
    Path list = Files.writeString(directory.resolve("list"), unreleased(Chosen.class));
    List<Class<?>> types =
        List.of(
            Chosen.class,
            Chosen.Nested.class,
            Accident.class,
            Exposed.class,
            Shared.class,
            Unmarked.class);

    assertThatThrownBy(() -> check(types, SEEDED_MARKS, Set.of(), list, true))
        .hasMessageContaining("seeded.api.Accident is public")
        .hasMessageContaining("seeded.api.Chosen$Nested is exposed by a listed type")
        .hasMessageContaining("seeded.api.internal.Exposed is exposed by a listed type")
        .hasMessageContaining("seeded.api.internal.below.Unmarked is public")
        .hasMessageNotContaining("Shared")
        .hasMessageContaining(LIST);
    assertThat(list).hasContent(unreleased(Chosen.class));
  }

  @ParameterizedTest
  @ValueSource(classes = {Marked.class, Marked.Nested.class, Shared.class})
  void acceptsAMarkExceptOnAListedTypeOrAnAutoConfiguration(Class<?> type, @TempDir Path directory)
      throws Exception {
    Path other = Files.writeString(directory.resolve("other"), unreleased(Accident.class));
    Path listing = Files.writeString(directory.resolve("listing"), unreleased(type));
    List<Class<?>> types = List.of(type, Accident.class);

    check(types, SEEDED_MARKS, Set.of(), other, false);
    assertThatThrownBy(() -> check(types, SEEDED_MARKS, Set.of(), listing, false))
        .hasMessageContainingAll("Remove @ApiStatus.Internal", type.getName());
    assertThatThrownBy(() -> check(types, SEEDED_MARKS, Set.of(type.getName()), other, false))
        .hasMessageContainingAll("Remove @ApiStatus.Internal", type.getName());
  }

  @Test
  void recordsOnlyTheListedTypes(@TempDir Path directory) throws Exception {
    String chosen = unreleased(Chosen.class) + unreleased(Exposed.class);
    Path list = Files.writeString(directory.resolve("list"), chosen);

    check(
        List.of(Chosen.class, Accident.class, Exposed.class, Shared.class),
        Set.of(Shared.class.getName()),
        Set.of(Accident.class.getName()),
        list,
        true);

    assertThat(Files.readString(list))
        .contains("must implement exposed()")
        .doesNotContain("Accident", "Shared", Promises.UNRELEASED);
  }

  @Test
  void doesNotRecordAMarkedStaticMethod(@TempDir Path directory) throws Exception {
    Path list = Files.writeString(directory.resolve("list"), unreleased(MarkedMethods.class));

    check(List.of(MarkedMethods.class), SEEDED_MARKS, Set.of(), list, true);

    assertThat(Files.readString(list)).contains("must implement run()").doesNotContain("wire");
  }

  @Test
  void doesNotRecordAMarkedMethodOfAFinalClass(@TempDir Path directory) throws Exception {
    Path list = Files.writeString(directory.resolve("list"), unreleased(MarkedInFinalClass.class));

    check(List.of(MarkedInFinalClass.class), SEEDED_MARKS, Set.of(), list, true);

    assertThat(Files.readString(list)).contains("void run()").doesNotContain("wire");
  }

  @Test
  void rejectsAMarkOnAReleasedMethod(@TempDir Path directory) throws Exception {
    Path list = Files.writeString(directory.resolve("list"), unreleased(MarkedMethods.class));
    List<Class<?>> types = List.of(MarkedMethods.class);
    check(types, Set.of(), Set.of(), list, true);

    assertThatThrownBy(() -> check(types, SEEDED_MARKS, Set.of(), list, true))
        .hasMessageContaining("static void wire()");
  }

  @Test
  void rejectsAListedTypeThatDoesNotExist(@TempDir Path directory) throws Exception {
    Path list = Files.writeString(directory.resolve("list"), unreleased(Accident.class));

    assertThatThrownBy(() -> check(List.of(), Set.of(), Set.of(), list, false))
        .hasMessageContaining("seeded.api.Accident is gone");
  }

  private static String unreleased(Class<?> type) {
    return type.getName() + "\n  " + Promises.UNRELEASED + "\n";
  }

  @Test
  void everyDocumentedArtifactIsInstalled() {
    List<String> poms =
        FILES.stream().filter(file -> file.endsWith("pom.xml")).map(ProjectFiles::read).toList();
    assertThat(missingArtifacts(poms)).isEmpty();
    assertThat(missingArtifacts(poms.stream().map(p -> p.replace("-core<", "-api<")).toList()))
        .containsExactly("incumbent-core");
    assertThat(missingArtifacts(poms.stream().map(p -> p + NOT_INSTALLED).toList()))
        .isEqualTo(ARTIFACTS);
  }

  private static List<String> missingArtifacts(List<String> poms) {
    List<String> built =
        poms.stream()
            .filter(pom -> !pom.contains(NOT_INSTALLED))
            .flatMap(pom -> ARTIFACT.matcher(pom).results())
            .map(found -> found.group(1))
            .toList();
    return ARTIFACTS.stream().filter(artifact -> !built.contains(artifact)).toList();
  }

  @Test
  void detectsEachBreakingChangeAndAllowsAdditions(@TempDir Path folder) throws Exception {
    List<String[]> seeds = SEEDS.lines().map(line -> line.split(" \\| ")).toList();
    List<Promises> before = apis(folder.resolve("before"), seeds, 1);
    List<Promises> after = apis(folder.resolve("after"), seeds, 2);

    SoftAssertions all = new SoftAssertions();
    for (int i = 0; i < seeds.size(); i++) {
      String[] seed = seeds.get(i);
      String owner = "seeded" + i + ".Api$";
      List<String> faults =
          before.get(i).brokenBy(after.get(i)).stream().map(f -> f.replace(owner, "")).toList();
      if (seed[3].equals("nothing")) {
        all.assertThat(faults).as(seed[0]).isEmpty();
      } else {
        all.assertThat(faults).as(seed[0]).contains(seed[3]);
      }
    }
    all.assertAll();
  }

  /** Compiles one column of the seeds, each in a package of its own, and reads their APIs. */
  private static List<Promises> apis(Path folder, List<String[]> seeds, int column)
      throws Exception {
    List<String> call = new ArrayList<>(List.of("-proc:none", "-d", folder.toString()));
    for (int i = 0; i < seeds.size(); i++) {
      Path source = Files.createDirectories(folder.resolve("source" + i)).resolve("Api.java");
      String text = "package seeded%d; public class Api { public static %s }";
      Files.writeString(source, text.formatted(i, seeds.get(i)[column]));
      call.add(source.toString());
    }
    int errors =
        ToolProvider.getSystemJavaCompiler().run(null, null, null, call.toArray(String[]::new));
    assertThat(errors).isZero();
    List<Promises> apis = new ArrayList<>();
    try (URLClassLoader loader = new URLClassLoader(new URL[] {folder.toUri().toURL()})) {
      for (int i = 0; i < seeds.size(); i++) {
        List<Class<?>> types = List.of(loader.loadClass("seeded" + i + ".Api").getClasses());
        apis.add(JavaApi.of(types, type -> type.getSimpleName().equals("A"), Set.of()));
      }
    }
    return apis;
  }
}
