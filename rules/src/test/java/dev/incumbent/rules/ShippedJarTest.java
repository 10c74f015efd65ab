package dev.incumbent.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cli")
@Tag("ci")
class ShippedJarTest {
  private static final Path SHIPPED = ProjectFiles.ROOT.resolve("apps/cli/target/incumbent.jar");
  private static final Path BREAKS =
      ProjectFiles.ROOT.resolve("testing/breaks/target/incumbent-breaks.jar");

  @Test
  void containsNothingBrokenOnPurpose() {
    assertThat(ShippedJar.brokenClasses(SHIPPED, BREAKS)).isEmpty();
    assertThat(ShippedJar.classes(BREAKS)).isEqualTo(7);
  }

  @Test
  void containsNoLabCode() {
    assertThat(ShippedJar.labCode(SHIPPED)).isEmpty();
  }

  @Test
  void detectsLabCode(@TempDir Path directory) throws IOException {
    String hosts = "dev/incumbent/hosts/";
    Path shipped =
        jar(
            directory.resolve("shipped.jar"),
            hosts + "Indirect.class",
            "",
            hosts + "Used$Nested.class",
            hosts + "Indirect",
            hosts + "Used.class",
            "",
            hosts + "Starter.class",
            hosts + "OnlyForStarter",
            hosts + "OnlyForStarter.class",
            "",
            hosts + "shim.c",
            "",
            "dev/incumbent/lab/Demo.class",
            "",
            "dev/incumbent/cli/Main.class",
            hosts + "Used");

    assertThat(ShippedJar.labCode(shipped))
        .containsExactly(
            hosts + "Starter.class",
            hosts + "OnlyForStarter.class",
            hosts + "shim.c",
            "dev/incumbent/lab/Demo.class");
  }

  @Test
  void listsTheLicenceOfEachBundledLibrary() {
    String bundled = ProjectFiles.read("apps/cli/target/bundled.txt");
    String page = ProjectFiles.read("apps/cli/src/dist/licenses/README.md");

    assertThat(ShippedJar.groupsWithoutLicence(bundled, page)).isEmpty();
    assertThat(ShippedJar.groupsWithoutLicence(bundled, page.replace("`io.netty`", "")))
        .containsExactly("io.netty");
  }

  @Test
  void containsNothingThatOthersLicencesKeepOut() throws IOException {
    try (JarFile jar = new JarFile(SHIPPED.toFile())) {
      assertThat(jar.stream().map(JarEntry::getName))
          .noneMatch(name -> name.startsWith("com/mysql/"))
          .noneMatch(name -> name.startsWith("org/mariadb/"))
          .noneMatch(name -> name.startsWith("javax/annotation/"))
          .noneMatch(name -> name.startsWith("META-INF/native/"));
    }
  }

  @Test
  void findsEachCoordinatorAndWhatLiesBesideIt() throws IOException {
    try (JarFile jar = new JarFile(SHIPPED.toFile())) {
      assertThat(jar.getManifest().getMainAttributes().getValue("Class-Path").split(" "))
          .containsExactly("mariadb-java-client.jar", "incumbent-lab.jar");
      assertThat(SHIPPED.resolveSibling("mariadb-java-client.jar")).isRegularFile();
      String service = "META-INF/services/dev.incumbent.spi.CoordinatorProvider";
      byte[] providers = jar.getInputStream(jar.getEntry(service)).readAllBytes();
      assertThat(new String(providers, StandardCharsets.UTF_8).lines())
          .map(name -> name.replaceFirst(".*[.]", ""))
          .contains(
              "ClusterProvider",
              "ConsulProvider",
              "EtcdProvider",
              "JdbcProvider",
              "KubernetesProvider",
              "RedisProvider",
              "ZooKeeperProvider");
    }
  }

  /** The SDK creates its STS client with whichever HTTP client it finds. */
  @Test
  void containsWhatAwsWebIdentityNeeds() throws IOException {
    try (JarFile jar = new JarFile(SHIPPED.toFile())) {
      String sts = "software/amazon/awssdk/services/sts/internal/";
      assertThat(jar.getEntry(sts + "StsWebIdentityCredentialsProviderFactory.class")).isNotNull();
      String service = "META-INF/services/software.amazon.awssdk.http.SdkHttpService";
      byte[] clients = jar.getInputStream(jar.getEntry(service)).readAllBytes();
      assertThat(new String(clients, StandardCharsets.UTF_8).lines())
          .filteredOn(line -> line.startsWith("software."))
          .containsExactly("software.amazon.awssdk.http.urlconnection.UrlConnectionSdkHttpService");
    }
  }

  @Test
  void containsTheProjectAndReportsItsVersion() throws IOException {
    try (JarFile jar = new JarFile(SHIPPED.toFile())) {
      assertThat(jar.stream().map(JarEntry::getName))
          .anyMatch(name -> name.startsWith("dev/incumbent/election/"))
          .anyMatch(name -> name.startsWith("dev/incumbent/cluster/"))
          .anyMatch(name -> name.startsWith("dev/incumbent/fence/jdbc/"))
          .contains("META-INF/LICENSE");
      assertThat(jar.getManifest().getMainAttributes().getValue("Implementation-Version"))
          .isNotBlank();
    }
  }

  @Test
  void detectsAJarWithABrokenClassAndABrokenClassThatReplacesNothing(@TempDir Path folder)
      throws IOException {
    Path shipped =
        jar(folder.resolve("shipped.jar"), "Fine.class", "real", "Broken.class", "broken");
    Path breaks =
        jar(
            folder.resolve("breaks.jar"),
            "Fine.class",
            "twin",
            "Broken.class",
            "broken",
            "Lost.class",
            "x");

    assertThat(ShippedJar.brokenClasses(shipped, breaks))
        .containsExactly("Broken.class", "Lost.class");
  }

  private static Path jar(Path file, String... namesAndContents) throws IOException {
    try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(file))) {
      for (int i = 0; i < namesAndContents.length; i += 2) {
        out.putNextEntry(new JarEntry(namesAndContents[i]));
        out.write(namesAndContents[i + 1].getBytes(StandardCharsets.UTF_8));
      }
    }
    return file;
  }
}
