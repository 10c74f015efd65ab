package dev.incumbent.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CitationRulesTest {
  private static final String SEEDED = "rules/src/test/java/seeded/citations/CitesSomeRules.java";

  @Test
  void aTestCitesEveryRule() {
    String page = ProjectFiles.read(CitationRules.PAGE);
    Stream<String> sources =
        ProjectFiles.list().stream().filter(CitationRules::hasTests).map(ProjectFiles::read);

    assertThat(CitationRules.rules(page)).contains("S-1", "K-13", "A-9");
    assertThat(CitationRules.faults(page, sources)).isEmpty();
  }

  @Test
  void detectsARuleThatOnlyACommentOrALongerIdMentions() {
    String page = "### S-1 a\n#### S-1 on a store\n### S-2 b\n### S-10 c\n### S-11 d\n### A-1 e\n";

    assertThat(CitationRules.faults(page, Stream.of(ProjectFiles.read(SEEDED))))
        .containsExactly(
            "No test cites S-1. Start its test's name with s1_",
            "No test cites S-2. Start its test's name with s2_");
  }

  @Test
  void countsNeitherShippedCodeNorTheSeededClass() {
    assertThat(Stream.of(SEEDED, "core/src/main/java/A.java")).noneMatch(CitationRules::hasTests);
  }
}
