package dev.incumbent.examples.routed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.testing.Await;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.h2.jdbcx.JdbcConnectionPool;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("client")
@Timeout(180)
final class PageViewsTest {
  private static final int PAGES = 64;
  private static final int CLIENTS = 4;

  private final JdbcConnectionPool pool = JdbcConnectionPool.create("jdbc:h2:mem:views", "sa", "");
  private final HttpClient client = HttpClient.newHttpClient();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final AtomicBoolean isDone = new AtomicBoolean();
  private final long[] views = new long[PAGES];

  @AfterEach
  void close() {
    threads.shutdownNow();
    pool.dispose();
  }

  @Test
  void countsEachViewOnceWhileReplicasComeAndGoAndAfterARestart() throws Exception {
    pool.setMaxConnections(60);
    try (PageViews entry = new PageViews(pool, Duration.ZERO)) {
      List<Future<?>> clients = new ArrayList<>();
      IntStream.range(0, CLIENTS).forEach(it -> clients.add(threads.submit(() -> load(entry, it))));
      Await.until(() -> entry.shards.owned().size() == 16);
      for (int round = 0; round < 2; round++) {
        try (PageViews other = new PageViews(pool, Duration.ZERO)) {
          Await.until(() -> other.shards.owned().size() == 8);
          assertThat(post(entry, pageOf(other)).body()).contains(other.address);
        }
      }
      isDone.set(true);
      for (Future<?> it : clients) {
        it.get();
      }
      assertThat(post(entry, "x".repeat(201)).statusCode()).isEqualTo(413);
    }

    try (PageViews restarted = new PageViews(pool, Duration.ZERO)) {
      for (int page = 0; page < PAGES; page++) {
        view(restarted, page);
      }
    }
  }

  @Test
  void storesConcurrentViewsOfOnePageBeforeItAcknowledgesThem() throws Exception {
    pool.setMaxConnections(60);
    try (PageViews replica = new PageViews(pool, Duration.ZERO)) {
      Callable<String> view = () -> post(replica, "popular").body();
      Set<String> answers = new HashSet<>();
      for (Future<String> it : threads.invokeAll(Collections.nCopies(20, view))) {
        answers.add(it.get());
      }

      assertThat(answers).hasSize(20);
      try (Connection connection = pool.getConnection();
          Statement statement = connection.createStatement();
          ResultSet row =
              statement.executeQuery("SELECT total FROM page_views WHERE page = 'popular'")) {
        assertThat(row.next() ? row.getLong(1) : 0).isEqualTo(20);
      }
    }
  }

  /** Each client has its own pages, so it knows every total. */
  private Void load(PageViews entry, int first) throws Exception {
    for (int page = first; !isDone.get(); page = (page + CLIENTS) % PAGES) {
      view(entry, page);
    }
    return null;
  }

  private void view(PageViews entry, int page) throws Exception {
    assertThat(post(entry, "page " + page).body()).startsWith(++views[page] + " views");
  }

  private static String pageOf(PageViews replica) {
    return IntStream.range(0, 1_000)
        .mapToObj(it -> "other " + it)
        .filter(it -> replica.shards.owned().contains(replica.shards.shardOf(it)))
        .findFirst()
        .orElseThrow();
  }

  private HttpResponse<String> post(PageViews replica, String page) throws Exception {
    return client.send(
        HttpRequest.newBuilder(URI.create(replica.address))
            .POST(HttpRequest.BodyPublishers.ofString(page))
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }
}
