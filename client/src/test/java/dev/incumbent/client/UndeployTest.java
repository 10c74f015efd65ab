package dev.incumbent.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.session.ClientSettings;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.Fence;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.testing.Await;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

/** The warm-up runs once per class loader, so the test has a loader of its own. */
final class UndeployTest {
  private static final String LOADER = "undeployed";

  @Test
  void closingAClientEndsItsWarmUp() throws Exception {
    List<URL> path = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      path.add(new File(entry).toURI().toURL());
    }
    CountDownLatch warmedUp = new CountDownLatch(1);
    try (var loader =
        new URLClassLoader(
            LOADER, path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
      var client =
          (AutoCloseable)
              loader
                  .loadClass(Application.class.getName())
                  .getMethod("start", CountDownLatch.class)
                  .invoke(null, warmedUp);
      try (client) {
        Await.until("the warm-up starts", () -> isWarmingUp() || warmedUp.getCount() == 0);
      }

      assertThat(isWarmingUp()).isFalse();
    }
  }

  private static boolean isWarmingUp() {
    return Thread.getAllStackTraces().values().stream()
        .flatMap(Arrays::stream)
        .filter(it -> LOADER.equals(it.getClassLoaderName()))
        .anyMatch(it ->
            it.getClassName().endsWith("$WarmUpCoordinator") && it.getMethodName().equals("run"));
  }

  /** A candidate that waits, because its coordinator never responds. */
  public record Application(CountDownLatch warmedUp) implements Transport, Fence {
    public static AutoCloseable start(CountDownLatch warmedUp) {
      Application application = new Application(warmedUp);
      var settings =
          new ClientSettings(
              LeaseTimings.defaults(),
              LOADER,
              List.of("silent"),
              OptionalLong.empty(),
              OptionalLong.empty());
      SessionClient client =
          SessionClient.start(
              settings, Clocks.ofSystem(), new SplittableRandom(1)::nextLong, _ -> application);
      client.campaign(
          CampaignConfig.of(new ElectionName("billing"), new CandidateName("a"))
              .fencedBy(application)
              .build(),
          leadership -> leadership.stopSignal().await());
      return client;
    }

    @Override
    public String name() {
      return "database";
    }

    @Override
    public void claim(Claim claim) {}

    @Override
    public void rehearse() {
      warmedUp.countDown();
    }

    @Override
    public void connect(long connection, String address) {}

    @Override
    public void send(long connection, ClientMessage message) {}

    @Override
    public void taken(long connection) {}

    @Override
    public void disconnect(long connection) {}
  }
}
