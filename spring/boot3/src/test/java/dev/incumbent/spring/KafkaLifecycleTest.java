package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.contentOf;

import dev.incumbent.Incumbent;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.Leadership;
import dev.incumbent.spring.OrdersApplication.Adapter;
import dev.incumbent.spring.OrdersApplication.BatchFutures;
import dev.incumbent.spring.OrdersApplication.Batches;
import dev.incumbent.spring.OrdersApplication.Errors;
import dev.incumbent.spring.OrdersApplication.FilteredFutures;
import dev.incumbent.spring.OrdersApplication.Futures;
import dev.incumbent.spring.OrdersApplication.MonoHandlers;
import dev.incumbent.spring.OrdersApplication.PlainFutures;
import dev.incumbent.spring.OrdersApplication.Records;
import dev.incumbent.spring.OrdersApplication.Store;
import dev.incumbent.spring.OrdersApplication.ThrowingFutures;
import dev.incumbent.test.TestCoordinator;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import dev.incumbent.testing.ProcessSignals;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringBootVersion;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;
import org.springframework.kafka.listener.MessageListenerContainer;
import org.springframework.util.Assert;
import org.springframework.util.function.ThrowingSupplier;

/** A bound Kafka container may repeat a record, but loses none. On a real broker and PostgreSQL. */
@Tag("spring")
class KafkaLifecycleTest {
  @TempDir static Path directory;
  private static PostgresServer server;
  private static TestBroker broker;
  private static Admin admin;
  private static KafkaProducer<String, String> producer;

  private final TestCoordinator coordinator = TestCoordinator.start();
  private final String topic = "incumbent_test_" + UUID.randomUUID().toString().replace("-", "");
  private final String url = server.url(server.port()) + "&currentSchema=" + topic;
  private final SingleConnectionDataSource connection = new SingleConnectionDataSource(url, true);
  private final JdbcTemplate outside = new JdbcTemplate(connection);
  private final List<String> sent = new ArrayList<>();

  @BeforeAll
  static void startServers() throws Exception {
    server = PostgresServer.begin();
    broker = new TestBroker(directory);
    Map<String, Object> settings = Map.of("bootstrap.servers", broker.address());
    admin = Admin.create(settings);
    producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  }

  @AfterAll
  static void stopServers() throws Exception {
    server.stop();
    producer.close();
    admin.close();
    broker.close();
  }

  @BeforeEach
  void createTopicAndTable() throws Exception {
    admin.createTopics(List.of(new NewTopic(topic, 2, (short) 1))).all().get();
    outside.execute(
        "CREATE SCHEMA " + topic + "; CREATE TABLE entry (id SERIAL, what TEXT, replica TEXT)");
  }

  @AfterEach
  void closeClients() {
    connection.destroy();
    coordinator.close();
  }

  private List<String> properties(String... more) {
    List<String> all = new ArrayList<>(List.of(more));
    all.addAll(List.of("broker=" + broker.address(), "topic=" + topic));
    all.add("spring.datasource.hikari.minimum-idle=1");
    return all;
  }

  private Replica start(String name, Class<?> application, String... more) {
    List<String> all = properties(more);
    all.addAll(List.of("incumbent.coordinator=" + coordinator.uri(), "incumbent.ttl=1m"));
    return Replica.start(List.of(application), name, url, all.toArray(String[]::new));
  }

  private void send(int count) {
    IntStream.range(0, count)
        .forEach(_ -> {
          String order = "order " + sent.size();
          producer.send(new ProducerRecord<>(topic, sent.size() % 2, null, order));
          sent.add(order);
        });
    producer.flush();
  }

  private List<String> column(String name) {
    return outside.queryForList("SELECT " + name + " FROM entry ORDER BY id", String.class);
  }

  private void awaitAllSaved() {
    Await.until(() -> "all are saved: " + column("what"), () -> column("what").containsAll(sent));
  }

  private static MessageListenerContainer container(Replica replica) {
    return replica.bean(KafkaListenerEndpointRegistry.class).getListenerContainer("orders");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void s5_polledRecordsDrainBeforeAPlannedHandOver(boolean isGuarded) throws Exception {
    CompletableFuture<Void> held = new CompletableFuture<>();
    CompletableFuture<Void> mayContinue = new CompletableFuture<>();
    String[] properties = {"concurrency=2", "guarded=" + isGuarded};
    try (Replica a = start("a", Records.class, properties)) {
      Await.until(() -> a.leads("orders"));
      try (Replica b = start("b", Records.class, properties)) {
        Await.until(() ->
            container(a).getAssignmentsByClientId().values().stream()
                    .filter(it -> it.size() == 1)
                    .count()
                == 2);
        a.bean(Store.class).beforeWrite =
            _ -> {
              held.complete(null);
              mayContinue.join();
            };
        send(60);
        Await.answer(held);

        var drained = a.bean(CampaignSwitch.class).switchOff().toCompletableFuture();
        Await.until(() -> !container(a).isRunning());
        send(10);
        assertThat(drained).isNotDone();
        assertThat(b.leads("orders")).isFalse();
        mayContinue.complete(null);

        awaitAllSaved();
        assertThat(column("what")).containsExactlyInAnyOrderElementsOf(sent);
        assertThat(column("replica")).isSorted().contains("a", "b");
        assertThat(a.bean(Store.class).failures).hasValue(0);
      } finally {
        mayContinue.complete(null);
      }
    }
  }

  static Stream<Arguments> listeners() {
    return Stream.of(
        Arguments.of(Records.class, Errors.DEFAULT),
        Arguments.of(Records.class, Errors.SEEKING),
        Arguments.of(Records.class, Errors.RETAINING),
        Arguments.of(Records.class, Errors.TRANSACTIONAL),
        Arguments.of(Batches.class, Errors.SEEKING),
        Arguments.of(Batches.class, Errors.RETAINING),
        Arguments.of(Batches.class, Errors.TRANSACTIONAL),
        Arguments.of(Adapter.class, Errors.SEEKING));
  }

  @ParameterizedTest
  @MethodSource("listeners")
  void s3_aStaleLeaderNeitherSavesNorSkipsRecords(Class<?> application, Errors errors) {
    try (Replica a = start("a", application, "errors=" + errors)) {
      send(2);
      awaitAllSaved();

      Runnable wake = coordinator.pause("orders");
      try {
        send(4);
        Await.until(() -> a.bean(Store.class).failures.get() >= 1);
        assertThat(column("what")).hasSize(2);
      } finally {
        wake.run();
      }

      awaitAllSaved();
    }
  }

  static Stream<Arguments> swallowingListeners() {
    return Stream.of(
        Arguments.of(Records.class, "errors=RETAINING"),
        Arguments.of(Records.class, "errors=TRANSACTIONAL"),
        Arguments.of(Batches.class, "errors=SEEKING"),
        Arguments.of(Adapter.class, "errors=SEEKING"),
        Arguments.of(Futures.class, "errors=SEEKING"),
        Arguments.of(OrdersApplication.Group.class, "errors=SEEKING"),
        Arguments.of(OrdersApplication.Polled.class, "errors=DEFAULT"));
  }

  @ParameterizedTest
  @MethodSource("swallowingListeners")
  void s3_aStaleLeaderSkipsNoRecordWhoseRejectionItSwallows(Class<?> application, String errors) {
    try (Replica a = start("a", application, errors, "swallows=true")) {
      send(2);
      awaitAllSaved();

      outside.execute("UPDATE incumbent_fence SET grant_id = ''");
      send(4);

      awaitAllSaved();
      assertThat(a.bean(Store.class).failures).hasPositiveValue();
    }
  }

  /** Like the Kafka fence, most fences write in {@code Leadership.call}. */
  @ParameterizedTest
  @ValueSource(classes = {OrdersApplication.LoggedErrors.class, Futures.class})
  void s3_aHandOverSkipsNoRecordWhoseWriteItRejects(Class<?> application) throws Exception {
    CompletableFuture<Void> held = new CompletableFuture<>();
    try (Replica a = start("a", application, "swallows=" + (application == Futures.class))) {
      Store store = a.bean(Store.class);
      store.beforeWrite =
          _ -> {
            Leadership leadership = CurrentLeadership.find().orElseThrow();
            held.complete(null);
            leadership.stopSignal().asStage().toCompletableFuture().join();
            ThrowingSupplier.of(() -> leadership.call(() -> true)).get();
          };
      send(6);
      Await.answer(held);
      Await.answer(a.bean(CampaignSwitch.class).switchOff());
      assertThat(column("what")).isEmpty();

      store.beforeWrite = _ -> {};
      a.bean(CampaignSwitch.class).switchOn();
      awaitAllSaved();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRecordIsNotSkippedIfTheFenceHasMovedToAnotherCluster(boolean swallows) {
    try (Replica a = start("a", Records.class, "errors=SEEKING", "swallows=" + swallows)) {
      send(1);
      awaitAllSaved();

      outside.execute("UPDATE incumbent_fence SET cluster_id = '_' || cluster_id");
      send(2);
      Await.until(() -> a.bean(Store.class).failures.get() >= 2);
      outside.execute("UPDATE incumbent_fence SET cluster_id = substr(cluster_id, 2)");

      awaitAllSaved();
    }
  }

  private static List<String> problems(Replica replica) {
    return replica.bean(Incumbent.class).coordinator().problems().stream()
        .map(it -> it.kind() + " " + it.cause())
        .toList();
  }

  /** The fence rejects only one record, so the offsets of later ones must not be committed. */
  private void assertRedeliversRejectedRecord(Replica replica) {
    Leadership ended = endedLock(replica);
    AtomicBoolean isFirst = new AtomicBoolean(true);
    Store store = replica.bean(Store.class);
    store.beforeWrite =
        order -> {
          if (order.equals("order 2") && isFirst.getAndSet(false)) {
            ended.executor(Runnable::run).execute(() -> store.jdbc.update("DELETE FROM entry"));
          }
        };
    send(8);

    awaitAllSaved();
    assertThat(problems(replica)).anyMatch(it -> it.startsWith("FAILING"));
  }

  private static Leadership endedLock(Replica replica) {
    try {
      Leadership lock =
          replica
              .bean(ClusterLocks.class)
              .builder("ended")
              .build()
              .call(1, Duration.ofMinutes(1), it -> it);
      Await.until(() -> lock.remaining().isZero());
      return lock;
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @ParameterizedTest
  @ValueSource(
      classes = {Futures.class, ThrowingFutures.class, BatchFutures.class, MonoHandlers.class})
  @Tag("ci")
  void anAsynchronousListenerLosesNoRejectedRecord(Class<?> application) {
    try (Replica a = start("a", application, "errors=SEEKING")) {
      assertRedeliversRejectedRecord(a);
    }
  }

  @Test
  void s3_aStaleLeadersFuturesSkipNoRecords() {
    try (Replica a = start("a", Futures.class, "errors=SEEKING")) {
      send(2);
      awaitAllSaved();

      Runnable wake = coordinator.pause("orders");
      try {
        send(6);
        Await.until(() -> a.bean(Store.class).failures.get() >= 1);
      } finally {
        wake.run();
      }

      awaitAllSaved();
    }
  }

  @Test
  void anOrdinaryFailureOfAFutureDoesNotHandOver() {
    try (Replica a = start("a", Futures.class, "errors=SEEKING")) {
      a.bean(Store.class).beforeWrite = order -> Assert.state(!order.equals("order 0"), "poison");
      send(1);
      Await.until(() -> a.bean(Store.class).failures.get() >= 1);
      send(3);
      sent.remove("order 0");

      awaitAllSaved();
      assertThat(problems(a)).isEmpty();
    }
  }

  @Test
  void rejectsAResultThatTheCommitDoesNotWaitFor() {
    assertThatThrownBy(() -> start("a", PlainFutures.class))
        .hasStackTraceContaining("'ordersOnLeader' can lose records")
        .hasStackTraceContaining("return void");
    assertThatThrownBy(() -> start("a", Futures.class, "errors=TRANSACTIONAL"))
        .hasStackTraceContaining("can lose records");
    if (SpringBootVersion.getVersion().startsWith("3.")) {
      assertThatThrownBy(() -> start("a", FilteredFutures.class))
          .hasStackTraceContaining("can lose records");
    } else {
      try (Replica a = start("a", FilteredFutures.class)) {
        assertRedeliversRejectedRecord(a);
      }
    }
  }

  @Test
  void retryAndDeadLetterContainersAreBoundWithTheirListener() throws Exception {
    try (Replica a = start("a", OrdersApplication.Retries.class)) {
      send(1);

      Await.until(() -> "the dead letter: " + column("what"), () -> column("what").size() == 1);
      assertThat(column("what")).containsExactly("dead order 0");
      assertThat(a.bean(Store.class).failures).hasValue(2);
      Await.answer(a.bean(CampaignSwitch.class).switchOff());
      assertThat(a.bean(KafkaListenerEndpointRegistry.class).getListenerContainers())
          .hasSize(3)
          .noneMatch(MessageListenerContainer::isRunning);
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {OrdersApplication.Retries.class, OrdersApplication.RetryHandlers.class})
  void aDeadLetterHandlerThatIsTurnedOffIsNotBound(Class<?> application) {
    try (Replica a = start("a", application, "dead-letters=false")) {
      assertThat(a.bean(LeaderElections.class).bindComponents())
          .extracting(it -> ((MessageListenerContainer) it.component()).getListenerId())
          .containsExactly("orders", "orders-retry");
    }
  }

  @Test
  void l6_aListenerWhoseRecordsStayRejectedIsReportedAndHandsOver() {
    try (Replica a = start("a", Records.class, "errors=SEEKING")) {
      Await.until(() -> a.leads("orders"));
      try (Replica b = start("b", Records.class)) {
        Leadership ended = endedLock(a);
        a.bean(Store.class).beforeWrite = _ -> ended.requireValid();
        send(4);

        awaitAllSaved();
        assertThat(problems(a).getFirst()).contains("FAILING", "ordersOnLeader", "no longer valid");
        assertThat(b.leads("orders")).isTrue();
      }
    }
  }

  @Test
  void aBatchIsNotSkippedIfOnlyItsRetryIsRejected() {
    try (Replica a = start("a", Batches.class, "errors=RETRYING")) {
      coordinator.awaitLeadership("orders");
      Runnable wake = coordinator.pause("orders");
      try {
        AtomicBoolean isFirst = new AtomicBoolean(true);
        a.bean(Store.class).beforeWrite =
            _ -> {
              if (isFirst.getAndSet(false)) {
                throw new IllegalStateException("an ordinary error");
              }
            };
        send(1);
        Await.until(() -> a.bean(Store.class).failures.get() >= 2);
      } finally {
        wake.run();
      }

      awaitAllSaved();
    }
  }

  @Test
  void otherErrorsGoToTheApplicationsHandler() {
    try (Replica a = start("a", Records.class, "errors=SEEKING")) {
      a.bean(Store.class).beforeWrite =
          order -> {
            if (order.equals("order 0")) {
              throw new IllegalStateException("a poison record");
            }
          };
      send(4);
      sent.remove("order 0");

      awaitAllSaved();
      assertThat(a.bean(Store.class).failures).hasValue(1);
    }
  }

  @Test
  void aStandbyConsumesNothingAfterItsContextHasRestarted() {
    try (Replica a = start("a", Records.class, "incumbent.campaign=false")) {
      send(4);
      a.context().stop();
      a.context().start();
      Await.until(() -> !container(a).isRunning());
      assertThat(container(a).isPauseRequested()).isTrue();
      assertThat(column("what")).isEmpty();

      a.bean(CampaignSwitch.class).switchOn();
      awaitAllSaved();
    }
  }

  @Test
  void rejectsAListenerThatStartsAutomatically() {
    assertThatThrownBy(() -> start("a", Records.class, "auto-startup=true"))
        .hasStackTraceContaining("Set its autoStartup to false");
  }

  @ParameterizedTest
  @ValueSource(strings = {"KILL", "STOP"})
  @EnabledOnOs(OS.LINUX)
  void aKilledOrPausedProcessLosesNoRecord(String signal) throws Exception {
    String[] properties = properties("incumbent.ttl=5s").toArray(String[]::new);
    List<String> arguments = new ArrayList<>(List.of(OrdersApplication.class.getName(), url));
    arguments.addAll(List.of(properties));
    Path log = directory.resolve(topic);
    Process child = TestBroker.java(log, arguments.toArray(String[]::new));
    try {
      send(1);
      Await.until(
          () -> "the child has saved a record: " + contentOf(log.toFile()),
          () -> !column("what").isEmpty());
      try (Replica b = Replica.start(List.of(Records.class), "successor", url, properties)) {
        send(60);
        Await.until(() -> column("what").size() > 5);

        ProcessSignals.send(signal, child.pid());
        Await.until(() -> b.leads("orders"));
        if (signal.equals("STOP")) {
          ProcessSignals.send("CONT", child.pid());
        }

        awaitAllSaved();
        assertThat(column("replica")).isSorted().contains("child", "successor");
      }
    } finally {
      child.destroyForcibly().waitFor();
    }
  }
}
