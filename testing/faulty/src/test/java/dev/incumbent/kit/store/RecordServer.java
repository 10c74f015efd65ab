package dev.incumbent.kit.store;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.ElectionName;
import dev.incumbent.hosts.Ports;
import dev.incumbent.kit.coordinator.CoordinatorUnderTest.Step;
import dev.incumbent.store.StoredRecord;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * A correct server for in-memory records, on a loopback port. It also supports the requests that
 * only faulty clients send.
 *
 * <p>Each record has a revision, which restarts when the record is recreated. The server has its
 * own revision, which a restore rolls back.
 */
final class RecordServer implements StoreServer {
  /** The type of a request, which is its first field. */
  enum Request {
    LOGIN,
    ID,
    READ,
    /** Writes if the record has the given version. */
    SET,
    /** Writes if the record has the given revision. Only faulty clients send it. */
    SET_AT_REVISION,
    /** Writes unconditionally. Only faulty clients send it. */
    PUT,
    LIST,
    /** Streams the names of changed records for as long as the connection is open. */
    WATCH,
    /** Holds a lock for as long as the connection lives. */
    LOCK,
    IS_LOCKED
  }

  private static final long BIND_NANOS = 10_000_000_000L;

  private final MemoryRecords records = new MemoryRecords();
  private final Map<ElectionName, Long> revisions = new HashMap<>();
  private final AtomicLong written = new AtomicLong();
  private final List<Socket> clients = new CopyOnWriteArrayList<>();
  private final List<Long> locks = new CopyOnWriteArrayList<>();
  private final List<Consumer<ElectionName>> watchers = new CopyOnWriteArrayList<>();
  private final StoreDefect defect;
  private volatile boolean hasId;
  private volatile String password = "";
  private volatile int port;
  private volatile ServerSocket listener;

  RecordServer(StoreDefect defect) throws IOException {
    this.defect = defect;
    this.listener = listen(Ports.free());
    this.port = listener.getLocalPort();
  }

  private ServerSocket listen(int at) throws IOException {
    ServerSocket opened = new ServerSocket();
    opened.setReuseAddress(true);
    bind(opened, new InetSocketAddress(InetAddress.getLoopbackAddress(), at));
    start(() -> accept(opened));
    return opened;
  }

  /** Retries, because another test that looks for a free port may briefly hold this one. */
  private static void bind(ServerSocket opened, InetSocketAddress address) throws IOException {
    long start = System.nanoTime();
    while (!opened.isBound()) {
      try {
        opened.bind(address, 50);
      } catch (BindException e) {
        if (System.nanoTime() - start > BIND_NANOS) {
          throw e;
        }
        Thread.onSpinWait();
      }
    }
  }

  private void accept(ServerSocket opened) {
    try {
      while (true) {
        Socket client = opened.accept();
        client.setTcpNoDelay(true);
        clients.add(client);
        if (opened.isClosed()) {
          client.close();
        }
        start(() -> serve(client));
      }
    } catch (IOException _) {
      // Stopped.
    }
  }

  private static void start(Runnable work) {
    Thread thread = new Thread(work, "record-server");
    thread.setDaemon(true);
    thread.start();
  }

  private void serve(Socket client) {
    try (client) {
      DataInputStream in = new DataInputStream(client.getInputStream());
      DataOutputStream out = new DataOutputStream(client.getOutputStream());
      while (true) {
        Request request = Request.valueOf(in.readUTF());
        RecordMessage answer = new RecordMessage();
        answer(request, in, answer, out);
        answer.sendTo(out);
      }
    } catch (IOException | InterruptedException _) {
      // The client is gone.
    } finally {
      clients.remove(client);
    }
  }

  private void answer(
      Request request, DataInputStream in, RecordMessage answer, DataOutputStream pushed)
      throws IOException, InterruptedException {
    switch (request) {
      case LOGIN -> answer.flag(in.readUTF().equals(password));
      case ID -> {
        if (in.readBoolean()) {
          hasId = true;
        }
        answer.text(hasId ? records.clusterId() : "");
      }
      case READ -> read(new ElectionName(in.readUTF()), answer);
      case SET, SET_AT_REVISION, PUT -> {
        boolean here = List.of("", name()).contains(in.readUTF());
        ElectionName election = new ElectionName(in.readUTF());
        long condition = in.readLong();
        StoredRecord next = RecordMessage.record(in);
        answer.flag(here && set(request, election, condition, next));
      }
      case LIST -> {
        List<ElectionName> names = records.list(in.readUTF(), in.readUTF(), (int) in.readLong());
        answer.number(names.size());
        for (ElectionName name : names) {
          answer.text(name.value());
        }
      }
      case WATCH -> pushChanges(pushed);
      case LOCK -> holdLock(in.readLong(), in, pushed);
      case IS_LOCKED -> answer.flag(locks.contains(in.readLong()));
    }
  }

  private void holdLock(Long key, DataInputStream in, DataOutputStream out) throws IOException {
    locks.add(key);
    try {
      new RecordMessage().flag(true).sendTo(out);
      in.readBoolean();
    } finally {
      locks.remove(key);
    }
  }

  private synchronized void read(ElectionName election, RecordMessage answer) throws IOException {
    answer.text(name());
    answer.number(written.get());
    answer.number(revisions.getOrDefault(election, 0L));
    Optional<StoredRecord> found = records.read(election);
    answer.flag(found.isPresent());
    if (found.isPresent()) {
      answer.record(found.get());
    }
  }

  private synchronized boolean set(
      Request request, ElectionName election, long condition, StoredRecord next) {
    long version = records.read(election).map(StoredRecord::version).orElse(0L);
    boolean holds =
        switch (request) {
          case SET -> version == condition;
          case SET_AT_REVISION -> revisions.getOrDefault(election, 0L) == condition;
          default -> true;
        };
    if (holds) {
      revisions.merge(election, 1L, Long::sum);
      written.incrementAndGet();
      return records.set(election, version, next);
    }
    return false;
  }

  private void pushChanges(DataOutputStream out) throws IOException, InterruptedException {
    BlockingQueue<ElectionName> changes = new LinkedBlockingQueue<>();
    Consumer<ElectionName> watcher = changes::add;
    records.watch(watcher);
    watchers.add(watcher);
    try {
      out.writeBoolean(true);
      out.flush();
      while (true) {
        RecordMessage change = new RecordMessage();
        change.text(changes.take().value());
        change.sendTo(out);
      }
    } finally {
      records.unwatch(watcher);
      watchers.remove(watcher);
    }
  }

  /** Returns the server's name, which changes with a failover. */
  private String name() {
    return "server " + port;
  }

  String rotate() {
    password = UUID.randomUUID().toString();
    return password;
  }

  /** No client writes the version 0. */
  synchronized void damage(ElectionName election) {
    records.put(election, Optional.of(new StoredRecord(0, 0, "", Bytes.EMPTY)));
  }

  synchronized void delete(ElectionName election) {
    records.put(election, Optional.empty());
    revisions.remove(election);
    if (defect != StoreDefect.HIDES_DELETIONS) {
      watchers.forEach(it -> it.accept(election));
    }
  }

  /** Backs up one record and the server's revision, and returns the action that restores them. */
  synchronized Step backup(ElectionName election) {
    Optional<StoredRecord> kept = records.read(election);
    long revision = written.get();
    return () -> {
      synchronized (this) {
        records.put(election, kept);
        written.set(revision);
      }
    };
  }

  /** Serves the same records on a new port, and closes the old one. */
  void failOver() throws IOException {
    stop();
    listener = listen(Ports.free());
    port = listener.getLocalPort();
  }

  @Override
  public int port() {
    return port;
  }

  @Override
  public String url(int at) {
    return "records://127.0.0.1:" + at + "/" + defect;
  }

  @Override
  public void stop() throws IOException {
    listener.close();
    for (Socket client : clients) {
      client.close();
    }
  }

  @Override
  public void start() throws IOException {
    listener = listen(port);
  }
}
