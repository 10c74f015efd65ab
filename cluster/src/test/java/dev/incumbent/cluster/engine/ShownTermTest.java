package dev.incumbent.cluster.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** S-8: whoever watches a node never sees its term go back, whenever it crashes. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class ShownTermTest {
  @TempDir Path folder;

  @Test
  void s8_showsNoTermThatIsNotOnItsDisk() throws Exception {
    try (EngineCluster cluster = new EngineCluster(folder, 3).startAll()) {
      cluster.write("one");
      EngineCluster.Node leader = cluster.leader();
      EngineCluster.Node watched = cluster.other(leader);
      Path vote = cluster.group(watched.id()).resolve("current").resolve(LogCheck.VOTE_FILE);
      // The next vote is written into a pipe, which tells when that is, and cannot be synced.
      Path pipe = vote.resolveSibling(LogCheck.VOTE_FILE + ".tmp");
      assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();

      cluster.stop(leader.id());
      long unwritten = termIn(pipe);
      long shown = watched.engine().status().term();

      assertThat(unwritten).isPositive();
      assertThat(shown).isPositive().isLessThanOrEqualTo(termIn(vote));
    }
  }

  private static long termIn(Path file) throws Exception {
    Properties vote = new Properties();
    try (Reader in = Files.newBufferedReader(file)) {
      vote.load(in);
    }
    return Long.parseLong(vote.getProperty("term"));
  }
}
