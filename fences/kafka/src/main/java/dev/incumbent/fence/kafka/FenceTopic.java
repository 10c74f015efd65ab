package dev.incumbent.fence.kafka;

import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.fencing.FenceState;
import dev.incumbent.threads.internal.Daemon;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.CreateTopicsResult;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.jspecify.annotations.Nullable;

/**
 * The clients for one operation on the fence topic, opened as they are needed. A candidate that
 * waits therefore holds no connection. Not thread-safe.
 */
final class FenceTopic implements AutoCloseable {
  /** Enough to contain a checkpoint, unless many claims failed in a row. */
  private static final int FIRST_READ = 16;

  /** Limits how much of a data topic is read if it is named by mistake. */
  private static final int MAX_FOREIGN_RECORDS = 1_000;

  /** Short, because a promotion may take only one TTL. */
  private static final long CONNECT_STEP_MILLIS = 400;

  private static final short REPLICAS = 3;

  private static final Duration POLL = Duration.ofMillis(100);

  /** With other values, Kafka would delete the fence's entries. */
  private static final Map<String, String> RETENTION =
      Map.of("cleanup.policy", "delete", "retention.ms", "-1", "retention.bytes", "-1");

  private final KafkaClients clients;
  private final String topic;
  private final TopicPartition partition;
  private final Consumer<String, String> reader;
  private @Nullable Producer<String, String> writer;

  /** Leads further clients to the broker that answered the last read, because others may hang. */
  private Map<String, Object> route = Map.of();

  /** How long the last read took to get its offsets. The first one includes connecting. */
  private long offsetsMillis;

  private long appendedBefore;
  private long recordsRead;

  FenceTopic(KafkaClients clients, String topic) {
    this.clients = clients;
    this.topic = topic;
    this.partition = new TopicPartition(topic, 0);
    this.reader = clients.topicReader();
  }

  static String transactionalId(FenceState holder) {
    return holder.scope() + "." + holder.token() + "-" + holder.grant();
  }

  /** Reads the end of the topic, including everything that this object has appended. */
  FenceTopicView read() {
    if (reader.partitionsFor(topic).isEmpty() && appendedBefore == 0) {
      return new FenceTopicView(Optional.empty(), List.of(), 0);
    }
    Set<TopicPartition> only = Set.of(partition);
    reader.assign(only);
    long startNanos = System.nanoTime();
    long first = Objects.requireNonNull(reader.beginningOffsets(only).get(partition));
    long end =
        Math.max(appendedBefore, Objects.requireNonNull(reader.endOffsets(only).get(partition)));
    offsetsMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    for (PartitionInfo info : reader.partitionsFor(topic)) {
      if (info.partition() == 0 && info.leader() != null && !info.leader().isEmpty()) {
        route = Map.of("bootstrap.servers", info.leader().host() + ":" + info.leader().port());
      }
    }
    for (long count = FIRST_READ; ; count *= 4) {
      long start = Math.max(first, end - count);
      NavigableMap<Long, FenceEntry> entries = entries(start, end);
      Optional<FenceTopicView> view = FenceTopicView.replay(entries, start, end, start == first);
      boolean isForeign =
          end - start - entries.size() > MAX_FOREIGN_RECORDS
              || (start == first && end > start && entries.isEmpty());
      if (isForeign && view.flatMap(FenceTopicView::state).isEmpty()) {
        throw rejected("contains other records: give the fence a topic of its own");
      }
      if (view.isPresent()) {
        return view.get();
      }
    }
  }

  long recordsRead() {
    return recordsRead;
  }

  private NavigableMap<Long, FenceEntry> entries(long start, long end) {
    NavigableMap<Long, FenceEntry> entries = new TreeMap<>();
    long startNanos = System.nanoTime();
    reader.seek(partition, start);
    while (reader.position(partition) < end) {
      if (System.nanoTime() - startNanos > clients.timeout().toNanos()) {
        throw new TimeoutException("reading the topic timed out");
      }
      for (ConsumerRecord<String, String> record : reader.poll(POLL)) {
        recordsRead++;
        try {
          FenceEntry.decode(topic, record.value())
              .ifPresent(it -> entries.put(record.offset(), it));
        } catch (IllegalArgumentException e) {
          throw rejected(
              "has an unreadable entry at offset %s (%s): upgrade Incumbent, or use a new topic"
                  .formatted(record.offset(), e.getMessage()));
        }
      }
    }
    entries.tailMap(end).clear();
    return entries;
  }

  /**
   * Opens producers until one hears from a broker. A producer keeps the user's timeouts and
   * bootstrap servers, of which it picks one at random, so it would wait long for a silent one.
   */
  <K, V> Producer<K, V> connect(Supplier<Producer<K, V>> opener)
      throws ExecutionException, InterruptedException {
    for (long waitMillis = CONNECT_STEP_MILLIS + 2 * offsetsMillis;
        ;
        waitMillis += CONNECT_STEP_MILLIS) {
      Producer<K, V> producer = opener.get();
      try {
        FutureTask<?> lookup = new FutureTask<>(() -> producer.partitionsFor(topic));
        Daemon.start("incumbent-kafka-connect", lookup);
        lookup.get(waitMillis, TimeUnit.MILLISECONDS);
        return producer;
      } catch (java.util.concurrent.TimeoutException _) {
        LeadershipProducer.close(producer);
      } catch (Throwable e) {
        LeadershipProducer.close(producer);
        throw e;
      }
    }
  }

  /** Returns when all in-sync replicas have the entry. */
  void append(FenceEntry entry) throws ExecutionException, InterruptedException {
    if (writer == null) {
      writer = clients.topicWriter(route);
    }
    appendedBefore =
        writer.send(new ProducerRecord<>(topic, 0, null, entry.encode())).get().offset() + 1;
  }

  /** Ends the producers of these holders. On return, their transactions are complete or aborted. */
  void fence(List<FenceState> holders) throws ExecutionException, InterruptedException {
    Admin admin = clients.fencer(route);
    try {
      // One call for each id: within a call, the client backs off between ids, for up to 1 s.
      List<KafkaFuture<Void>> calls =
          holders.stream()
              .map(it -> admin.fenceProducers(List.of(transactionalId(it))).all())
              .toList();
      for (KafkaFuture<Void> call : calls) {
        call.get();
      }
    } finally {
      admin.close(Duration.ZERO);
    }
  }

  /** Creates the topic, or checks that an existing one keeps its records. */
  void createTopic() throws ExecutionException, InterruptedException {
    Admin admin = clients.admin(route);
    try {
      if (!reader.partitionsFor(topic).isEmpty() || !create(admin)) {
        requireRetention(admin);
      }
    } finally {
      admin.close(Duration.ZERO);
    }
  }

  private NewTopic describe(Optional<Short> replicas) {
    Map<String, String> settings = new TreeMap<>(RETENTION);
    // The command line has no compression libraries.
    settings.put("compression.type", "uncompressed");
    settings.put("unclean.leader.election.enable", "false");
    return new NewTopic(topic, Optional.of(1), replicas).configs(settings);
  }

  /**
   * Kafka's own default is one replica, whose broker every claim would need. The controller is
   * asked what it accepts, because the list of brokers lacks one that is restarting.
   *
   * @return empty for the brokers' default
   */
  private Optional<Short> chooseReplicas(Admin admin)
      throws ExecutionException, InterruptedException {
    KafkaFuture<Integer> byDefault = validate(admin, Optional.empty()).replicationFactor(topic);
    // A login without DescribeConfigs is not told the default.
    if (!byDefault.isCompletedExceptionally() && byDefault.get() > 1) {
      return Optional.empty();
    }
    for (short replicas = REPLICAS; replicas > 1; replicas--) {
      try {
        var _ = validate(admin, Optional.of(replicas));
        return Optional.of(replicas);
      } catch (ExecutionException e) {
        if (!KafkaErrors.has(e, InvalidReplicationFactorException.class)
            && !KafkaErrors.has(e, PolicyViolationException.class)) {
          throw e;
        }
      }
    }
    return Optional.empty();
  }

  private CreateTopicsResult validate(Admin admin, Optional<Short> replicas)
      throws ExecutionException, InterruptedException {
    CreateTopicsResult result =
        admin.createTopics(
            List.of(describe(replicas)), new CreateTopicsOptions().validateOnly(true));
    result.all().get();
    return result;
  }

  /** Empty if the topic does not exist. */
  OptionalInt findReplicas() {
    return reader.partitionsFor(topic).stream()
        .filter(it -> it.partition() == 0)
        .mapToInt(it -> it.replicas().length)
        .findFirst();
  }

  private boolean create(Admin admin) throws ExecutionException, InterruptedException {
    try {
      admin.createTopics(List.of(describe(chooseReplicas(admin)))).all().get();
      return true;
    } catch (ExecutionException e) {
      if (e.getCause() instanceof TopicExistsException) {
        return false;
      }
      throw e;
    }
  }

  private void requireRetention(Admin admin) throws ExecutionException, InterruptedException {
    ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    Config config =
        Objects.requireNonNull(admin.describeConfigs(List.of(resource)).all().get().get(resource));
    boolean keeps =
        RETENTION.entrySet().stream()
            .allMatch(it -> it.getValue().equals(config.get(it.getKey()).value()));
    if (!keeps || !config.get("compression.type").value().matches("producer|uncompressed")) {
      throw rejected(
          "exists with unsuitable settings: choose another name, or set cleanup.policy=delete,"
              + " retention.ms=-1, retention.bytes=-1 and compression.type=uncompressed");
    }
  }

  private IncumbentException rejected(String why) {
    return Failure.of(FailureCode.REJECTED, "fence topic '" + topic + "' " + why).toException();
  }

  @Override
  @SuppressWarnings("deprecation") // Clients before 4.1 lack the replacement, CloseOptions.
  public void close() {
    try {
      reader.close(Duration.ZERO);
    } finally {
      if (writer != null) {
        writer.close(Duration.ZERO);
      }
    }
  }
}
