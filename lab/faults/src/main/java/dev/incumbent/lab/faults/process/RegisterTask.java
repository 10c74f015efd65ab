package dev.incumbent.lab.faults.process;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.FencedStore;
import dev.incumbent.election.LeaderTask;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.Revocation;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The leader that writes the registers with its token, either unconditionally or by
 * compare-and-set. It sends several concurrent writes to one register, so that many orders are
 * possible. The session retries requests that a failover left unanswered. If a retry took effect
 * twice, a compare-and-set that had succeeded would be reported as failed (S-9).
 */
final class RegisterTask implements LeaderTask {
  static final ElectionName ELECTION = new ElectionName("registers");

  private static final String STORAGE = "registers";
  private static final long PAUSE_MILLIS = 50;
  private static final int CONCURRENT_WRITES = 4;

  private final String process;
  private final FencedStore store;
  private final Registers registers;
  private final RecorderChannel channel;
  private final WriteLoop writeLoop;
  private final ExecutorService threads = Executors.newFixedThreadPool(CONCURRENT_WRITES);
  private final Random random = new Random();
  private final AtomicLong count = new AtomicLong();

  RegisterTask(String process, FencedStore store, RecorderChannel channel) {
    this.process = process;
    this.store = store;
    this.registers = new Registers(store, channel);
    this.channel = channel;
    this.writeLoop = new WriteLoop(ELECTION, channel, PAUSE_MILLIS);
  }

  CampaignConfig campaign(CandidateName candidate) {
    return CampaignConfig.of(ELECTION, candidate)
        .fencedBy(new ReportingFence(store.asFence(), STORAGE, channel))
        .revocation(Revocation.ON_SUSPICION) // so that leaders overlap, which tests the fence
        .build();
  }

  /** Starts a thread that reads until the process exits, whether or not this candidate leads. */
  void startReading() {
    Thread reader = new Thread(this::readLoop, "faults-registers");
    reader.setDaemon(true);
    reader.start();
  }

  private void readLoop() {
    Random readerRandom = new Random();
    try {
      while (true) {
        var _ = registers.read(randomRegister(readerRandom));
        Thread.sleep(PAUSE_MILLIS);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void lead(Leadership leadership) throws InterruptedException {
    writeLoop.lead(leadership, l -> change(FencedStore.Writer.of(l)));
  }

  /** Runs concurrent writes to one random register, and waits for all of them. */
  private void change(FencedStore.Writer writer) {
    String register = randomRegister(random);
    CompletableFuture<?>[] changes = new CompletableFuture<?>[CONCURRENT_WRITES];
    for (int i = 0; i < CONCURRENT_WRITES; i++) {
      changes[i] = CompletableFuture.runAsync(() -> change(writer, register), threads);
    }
    CompletableFuture.allOf(changes).join();
  }

  private void change(FencedStore.Writer writer, String register) {
    String value = process + "#" + count.incrementAndGet();
    if (random.nextBoolean()) {
      registers.write(writer, register, value);
    } else {
      registers
          .read(register)
          .ifPresent(seen -> registers.compareAndSet(writer, register, seen, value));
    }
  }

  private static String randomRegister(Random random) {
    return Registers.NAMES.get(random.nextInt(Registers.NAMES.size()));
  }

  @Override
  public void ended(Leadership leadership, EndReason reason) {
    writeLoop.ended(leadership);
  }
}
