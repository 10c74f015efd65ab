package dev.incumbent.lab.faults.process;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.FencedStore;
import dev.incumbent.election.LeaderTask;
import dev.incumbent.election.Leadership;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The leader that writes the registers under its token: blindly, or if they are as it has read
 * them, and one register several times at once, so that there are many orders in which that can
 * have happened. The session asks again, by itself, for what a failover left unanswered: if that
 * took effect twice, a comparison would fail that had succeeded (S-9).
 */
final class RegisterTask implements LeaderTask {
  static final ElectionName ELECTION = new ElectionName("registers");

  private static final String STORAGE = "registers";
  private static final long PAUSE_MILLIS = 50;
  private static final int AT_ONCE = 4;

  private final String process;
  private final FencedStore store;
  private final Registers registers;
  private final CollectorLine line;
  private final LeaderTaskBase leading;
  private final ExecutorService threads = Executors.newFixedThreadPool(AT_ONCE);
  private final Random random = new Random();
  private final AtomicLong count = new AtomicLong();

  RegisterTask(String process, FencedStore store, CollectorLine line) {
    this.process = process;
    this.store = store;
    this.registers = new Registers(store, line);
    this.line = line;
    this.leading = new LeaderTaskBase(ELECTION, line, PAUSE_MILLIS);
  }

  CampaignConfig campaign(CandidateName candidate) {
    return CampaignConfig.of(ELECTION, candidate)
        .fencedBy(new ToldFence(store.asFence(), STORAGE, line))
        .build();
  }

  /** Starts a thread that reads as long as this process lives, whoever leads. */
  void startReading() {
    Thread reader = new Thread(this::readOn, "faults-registers");
    reader.setDaemon(true);
    reader.start();
  }

  private void readOn() {
    Random own = new Random();
    try {
      while (true) {
        var unused = registers.read(any(own));
        Thread.sleep(PAUSE_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void lead(Leadership leadership) throws InterruptedException {
    leading.lead(leadership, l -> change(FencedStore.Writer.of(l)));
  }

  /** Returns once all of it has. */
  private void change(FencedStore.Writer writer) {
    String register = any(random);
    CompletableFuture<?>[] changes = new CompletableFuture<?>[AT_ONCE];
    for (int i = 0; i < AT_ONCE; i++) {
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

  private static String any(Random random) {
    return Registers.NAMES.get(random.nextInt(Registers.NAMES.size()));
  }

  @Override
  public void ended(Leadership leadership, EndReason reason) {
    leading.ended(leadership);
  }
}
