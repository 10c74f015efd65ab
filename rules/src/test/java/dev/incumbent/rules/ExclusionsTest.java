package dev.incumbent.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Maven keeps one node for an artifact, with that node's exclusions. If ours is the nearest, an
 * exclusion in a published POM removes the library from an application that uses it itself.
 */
final class ExclusionsTest {
  private static final Pattern DEPENDENCY = Pattern.compile("(?s)<dependency>.*?</dependency>");
  private static final Pattern HARMLESS =
      Pattern.compile("<scope>(test|provided)<|<optional>true<|<groupId>dev[.]incumbent<");
  private static final Pattern EXCLUDED =
      Pattern.compile("(?s)<exclusion>.*?<artifactId>(.*?)</artifactId>");

  /**
   * The etcd adapter also gets {@code netty-codec-base} from a dependency without exclusions.
   * Without {@code apache5-client}, the AWS SDK uses another of its clients.
   */
  @Test
  void publishedModulesExcludeNothingThatAnApplicationCouldLose() {
    assertThat(ArtifactsTest.publishedModules())
        .flatMap(it ->
            exclusions(ProjectFiles.read(it + "/pom.xml")).stream()
                .map(name -> it + ": " + name)
                .toList())
        .containsExactlyInAnyOrder(
            "coordinators/etcd: netty-codec-base",
            "coordinators/s3: apache5-client",
            "coordinators/dynamodb: apache5-client");
  }

  @Test
  void detectsAnExclusionOfTheSdksHttpClient() {
    String sdk = "<artifactId>s3</artifactId>";
    String exclusion =
        "<exclusions><exclusion><artifactId>netty-nio-client</artifactId></exclusion></exclusions>";
    String pom = ProjectFiles.read("coordinators/s3/pom.xml").replace(sdk, sdk + exclusion);

    assertThat(exclusions(pom)).contains("netty-nio-client");
  }

  private static List<String> exclusions(String pom) {
    return DEPENDENCY
        .matcher(pom)
        .results()
        .map(MatchResult::group)
        .filter(it -> !HARMLESS.matcher(it).find())
        .flatMap(it -> EXCLUDED.matcher(it).results())
        .map(it -> it.group(1))
        .toList();
  }
}
