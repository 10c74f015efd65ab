package dev.incumbent.coordinators.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.coordinators.jdbc.internal.JdbcUrls;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.CoordinatorUri;
import dev.incumbent.spi.Coordinators;
import dev.incumbent.testing.Leading;
import java.io.File;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** S-1, S-2: what people do to a file that holds elections, while somebody leads by it. */
@Tag("sqlite")
@Timeout(240)
@Isolated("it sets a property of the whole process")
final class SqliteFileTest {
  private static final ElectionName ORDERS = new ElectionName("orders");

  @TempDir Path directory;

  private Path file() {
    return directory.resolve("elections.db");
  }

  private String url() {
    return "jdbc:sqlite:" + file();
  }

  private void delete() throws Exception {
    for (String end : List.of("", "-wal", "-shm")) {
      Files.deleteIfExists(Path.of(file() + end));
    }
  }

  @Test
  void s1_aSecondClientAndAQueryOfAnotherProcessLeaveTheFirstItsLocks() throws Exception {
    try (JdbcLeaseStore one = Stores.open(url())) {
      assertThat(one.compareAndSet(ORDERS, 0, Stores.record(1, "first"))).isTrue();
      DatabasePlace place = SqliteFile.place(url());
      Stores.open(url()).close();
      try (JdbcLeaseStore two = Stores.open(url())) {
        assertThat(two.read(ORDERS)).isPresent();
      }
      String query = "SELECT version FROM incumbent_election";
      assertThat(OtherProcess.query(url(), query)).containsExactly("1");
      assertThat(SqliteFile.place(url())).as("nobody took it for the last").isEqualTo(place);
      assertThat(one.compareAndSet(ORDERS, 1, Stores.record(2, "second"))).isTrue();
      assertThat(OtherProcess.query(url(), query)).containsExactly("2");
    }
  }

  @Test
  void s2_aLeaderWhoseFileIsDeletedGetsTheStopSignalBeforeItsDeadline() throws Exception {
    ClientConfig patient =
        new ClientConfig(
            LeaseTimings.ofTtl(Duration.ofSeconds(60)), "one", Optional.of(Duration.ofSeconds(2)));
    try (Coordinator one = Coordinators.connect(url(), patient)) {
      Leadership first = Leading.within(Leading.lead(one, "a"));
      delete();
      assertThat(first.stopSignal().await(Duration.ofSeconds(40))).isTrue();
      assertThat(Files.exists(file())).as("no empty one is made in its place").isFalse();
      try (Coordinator two = Coordinators.connect(url(), ClientConfig.of("two"))) {
        assertThat(Leading.within(Leading.lead(two, "b")).token().value()).isEqualTo(1);
      }
    }
  }

  @Test
  void s2_writesNothingIntoAFileThatWasReplaced() throws Exception {
    try (JdbcLeaseStore one = Stores.open(url())) {
      assertThat(one.compareAndSet(ORDERS, 0, Stores.record(1, "first"))).isTrue();
      delete();
      try (JdbcLeaseStore two = Stores.open(url())) {
        assertThat(two.read(ORDERS)).isEmpty();
        assertThatThrownBy(() -> one.compareAndSet(ORDERS, 1, Stores.record(2, "second")))
            .isInstanceOf(LeadershipLostException.class)
            .hasMessageContaining("deleted or replaced");
        assertThatThrownBy(() -> one.read(ORDERS)).hasMessageContaining("dropped or replaced");
        assertThat(two.read(ORDERS)).isEmpty();
      }
    }
  }

  /** A pool goes on with the file that it opened, and no connection tells which one that is. */
  @Test
  void s2_leadsByNoDeletedFileThatTheApplicationsPoolHasOpen() throws Exception {
    try (HikariDataSource pool = new HikariDataSource()) {
      pool.setJdbcUrl(url());
      pool.setMaximumPoolSize(1);
      JdbcAddress address = JdbcAddress.of(pool, Optional.empty());
      try (JdbcLeaseStore one =
          new JdbcLeaseStore(address, Stores.PATIENT, address.dialect().capabilities())) {
        assertThat(one.compareAndSet(ORDERS, 0, Stores.record(1, "first"))).isTrue();
        delete();
        try (JdbcLeaseStore two = Stores.open(url())) {
          assertThat(two.read(ORDERS)).isEmpty();
          assertThatThrownBy(() -> one.read(ORDERS)).isInstanceOf(LeadershipLostException.class);
          assertThatThrownBy(() -> one.read(ORDERS)).hasMessageContaining("dropped or replaced");
        }
      }
    }
  }

  @Test
  void createsOneFileWhenSeveralProcessesStartConcurrently() throws Exception {
    int many = 4;
    ExecutorService threads = Executors.newFixedThreadPool(many);
    try {
      for (int round = 0; round < 25; round++) {
        String url = "jdbc:sqlite:" + directory.resolve("new-" + round + ".db");
        CyclicBarrier start = new CyclicBarrier(many);
        List<Future<String>> ids = new ArrayList<>();
        for (int i = 0; i < many; i++) {
          ids.add(threads.submit(() -> idOf(url, start)));
        }
        List<String> found = new ArrayList<>();
        for (Future<String> id : ids) {
          found.add(id.get(60, TimeUnit.SECONDS));
        }
        assertThat(found).containsOnly(found.getFirst());
      }
    } finally {
      threads.shutdownNow();
    }
  }

  private static String idOf(String url, CyclicBarrier start) throws Exception {
    start.await();
    try (JdbcLeaseStore store = Stores.open(url)) {
      return store.clusterId();
    }
  }

  @Test
  void isOpenedByOneCopyOfTheDriverInAProcess() throws Exception {
    List<URL> classPath = new ArrayList<>();
    for (String one : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      classPath.add(Path.of(one).toUri().toURL());
    }
    ClassLoader above = ClassLoader.getPlatformClassLoader();
    try (URLClassLoader other = new URLClassLoader(classPath.toArray(URL[]::new), above)) {
      try (JdbcLeaseStore store = Stores.open(url())) {
        assertThat(store.clusterId()).isNotEmpty();
        assertThatThrownBy(() -> openBy(other))
            .isInstanceOf(InvocationTargetException.class)
            .cause()
            .hasMessageContaining("another class loader in this process has the file open");
      }
      openBy(other);
    }
    Stores.open(url()).close();
  }

  /** As a second web application does that brings its own driver. */
  private void openBy(ClassLoader loader) throws Exception {
    Class.forName("org.sqlite.JDBC", true, loader);
    Method of =
        loader.loadClass(JdbcAddress.class.getName()).getDeclaredMethod("of", URI.class, Map.class);
    of.setAccessible(true);
    assertThat(of.invoke(null, URI.create(url()), Map.of())).isNotNull();
  }

  @Test
  void choosesADirectoryFromWhichTheDriversLibraryCanBeLoaded() throws Exception {
    String before = System.getProperty("org.sqlite.tmpdir");
    Path text = Files.createFile(directory.resolve("no-folder"));
    try {
      System.setProperty("org.sqlite.tmpdir", text.toString());
      assertThat(LibraryFolder.choose(directory))
          .hasValueSatisfying(
              why -> assertThat(why).contains(text.toString(), "-Dorg.sqlite.tmpdir=DIRECTORY"));
      System.setProperty("org.sqlite.tmpdir", directory.toString());
      assertThat(LibraryFolder.choose(directory)).isEmpty();
    } finally {
      if (before == null) {
        System.clearProperty("org.sqlite.tmpdir");
      } else {
        System.setProperty("org.sqlite.tmpdir", before);
      }
    }
  }

  @ParameterizedTest
  @EnabledOnOs(OS.LINUX)
  @CsvSource({
    "nfs4, true",
    "cifs, true",
    "ceph, true",
    "fuse.sshfs, true",
    "ext4, false",
    "virtiofs, false",
    "9p, false",
    "vboxsf, false",
    "fuse.mergerfs, false"
  })
  void s2_rejectsANetworkMountAlsoBehindALinkAndAnAutomount(String type, boolean isRejected)
      throws Exception {
    Path share = Files.createDirectory(directory.toRealPath().resolve("a share"));
    Path link = Files.createSymbolicLink(directory.resolve("link"), share);
    String table =
        "disk / ext4 rw 0 0\nsystemd-1 # autofs rw 0 0\nnas:/x # %s rw 0 0\nnas:/y #/elect nfs rw 0 0\n"
            .formatted(type)
            .replace("#", share.toString().replace(" ", "\\040"));
    Path mounts = Files.writeString(directory.resolve("mounts"), table);

    SqliteFile.requireLocal(url(), mounts);
    Throwable thrown =
        catchThrowable(
            () -> SqliteFile.requireLocal("jdbc:sqlite:" + link + "/elections.db", mounts));
    if (isRejected) {
      assertThat(thrown).hasMessageContainingAll(type, "elections.db?singleHost=true");
    } else {
      assertThat(thrown).isNull();
    }
  }

  @Test
  void theDeclarationOfASingleHostSelectsTheSameFile() {
    String declared = url() + "?singleHost=true";
    try (JdbcLeaseStore plain = Stores.open(url());
        JdbcLeaseStore store = Stores.open(declared)) {
      assertThat(store.clusterId()).isEqualTo(plain.clusterId());
    }
    assertThat(JdbcUrls.forDriver(CoordinatorUri.of(declared + "&open_mode=2")))
        .isEqualTo(url() + "?open_mode=2");
  }
}
