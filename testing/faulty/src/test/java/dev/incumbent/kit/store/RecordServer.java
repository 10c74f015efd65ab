package dev.incumbent.kit.store;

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
 * Records in memory behind a port of loopback: an honest server, which also does what only the lies
 * of its clients ask for.
 *
 * <p>Each record has a revision that begins anew when it is made anew, and the server one that goes
 * back with a backup.
 */
final class RecordServer implements StoreServer {
  /** What a client asks: a request begins with it. */
  enum Request {
    LOGIN,
    ID,
    READ,
    /** If it has that version. */
    SET,
    /** If it has that revision: a liar's. */
    SET_AT_REVISION,
    /** Whatever is there: a liar's. */
    PUT,
    LIST,
    /** No answer but the names of what changes, for as long as the connection lives. */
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
  private final StoreLie lie;
  private volatile boolean hasId;
  private volatile String password = "";
  private volatile int port;
  private volatile ServerSocket listener;

  RecordServer(StoreLie lie) throws IOException {
    this.lie = lie;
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

  /** While it was stopped another test may look for a free port, and hold this one for a moment. */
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
    } catch (IOException e) {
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
        RecordWire answer = new RecordWire();
        answer(request, in, answer, out);
        answer.sendTo(out);
      }
    } catch (IOException | InterruptedException e) {
      // The client is gone.
    } finally {
      clients.remove(client);
    }
  }

  private void answer(
      Request request, DataInputStream in, RecordWire answer, DataOutputStream pushed)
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
        StoredRecord next = RecordWire.record(in);
        answer.flag(here && set(request, election, condition, next));
      }
      case LIST -> {
        List<ElectionName> names = records.list(in.readUTF(), in.readUTF(), (int) in.readLong());
        answer.number(names.size());
        for (ElectionName name : names) {
          answer.text(name.value());
        }
      }
      case WATCH -> tellChanges(pushed);
      case LOCK -> holdLock(in.readLong(), in, pushed);
      case IS_LOCKED -> answer.flag(locks.contains(in.readLong()));
    }
  }

  private void holdLock(Long key, DataInputStream in, DataOutputStream out) throws IOException {
    locks.add(key);
    try {
      new RecordWire().flag(true).sendTo(out);
      in.readBoolean();
    } finally {
      locks.remove(key);
    }
  }

  private synchronized void read(ElectionName election, RecordWire answer) throws IOException {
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

  private void tellChanges(DataOutputStream out) throws IOException, InterruptedException {
    BlockingQueue<ElectionName> changes = new LinkedBlockingQueue<>();
    Consumer<ElectionName> watcher = changes::add;
    records.watch(watcher);
    try {
      while (true) {
        RecordWire change = new RecordWire();
        change.text(changes.take().value());
        change.sendTo(out);
      }
    } finally {
      records.unwatch(watcher);
    }
  }

  /** Another one after a failover. */
  private String name() {
    return "server " + port;
  }

  String rotate() {
    password = UUID.randomUUID().toString();
    return password;
  }

  synchronized void delete(ElectionName election) {
    records.put(election, Optional.empty());
    revisions.remove(election);
  }

  /** Of one record, and of the server's own revision. */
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

  /** The same records are served at another port, and not at the old one any more. */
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
    return "records://127.0.0.1:" + at + "/" + lie;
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
