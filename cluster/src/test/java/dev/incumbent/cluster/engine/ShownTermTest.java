package dev.incumbent.cluster.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** S-8: whoever watches a node never sees its term go back, whenever it crashes. */
@Tag("cluster")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class ShownTermTest {
  @TempDir Path directory;

  @Test
  void s8_showsNoTermThatIsNotOnItsDisk() throws Exception {
    try (EngineCluster cluster = new EngineCluster(directory, 3).startAll()) {
      cluster.write("one");
      EngineCluster.Node leader = cluster.leader();
      EngineCluster.Node watched = cluster.other(leader);
      Path vote = cluster.group(watched.id()).resolve("current").resolve(LogCheck.VOTE_FILE);
      // The node writes its next vote into this pipe: a read waits for that, and the sync fails.
      Path pipe = vote.resolveSibling(LogCheck.VOTE_FILE + ".tmp");
      assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();

      cluster.stop(leader.id());
      long _ = termIn(pipe);
      long shown = watched.engine().status().term();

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
