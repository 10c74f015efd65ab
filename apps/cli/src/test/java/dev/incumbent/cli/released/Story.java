package dev.incumbent.cli.released;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import dev.incumbent.codec.Bytes;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Elections;
import dev.incumbent.election.FencedStore;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.OperatorAct;
import dev.incumbent.election.Read;
import dev.incumbent.election.Revocation;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.Fence;
import dev.incumbent.monitor.format.Json;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Leaves something of everything that a coordinator keeps of elections: ended, abandoned and failed
 * leaderships, a holder, candidates that wait, a lock delay, a raised floor, a completed run,
 * notes, keys.
 */
final class Story {
  static final ElectionName NIGHTLY = new ElectionName("nightly");
  static final ElectionName LEDGER = new ElectionName("ledger/züri");
  static final ElectionName BILLING = new ElectionName("billing");
  static final ElectionName MAIL = new ElectionName("mail");
  static final List<String> KEYS = List.of("limit", "binary", "schlüssel");

  private static final byte[] NO_TEXT = {0, -1, 127, -128, 10};

  private final Coordinator one;
  private final Coordinator two;

  /** Two clients of one coordinator: a candidate that waits has another session than the holder. */
  Story(Coordinator one, Coordinator two) {
    this.one = one;
    this.two = two;
  }

  /** One leadership is handed over, the next resigns; then the election is paused. */
  Leadership endCleanly() throws Exception {
    Candidacy anna = one.campaign(config(NIGHTLY, "anna").build(), Story::work);
    ElectionView led =
        await(
            NIGHTLY,
            view ->
                view.holder().filter(h -> h.promoted()).isPresent()
                    && anna.findLeadership().isPresent());
    Leadership leadership = anna.findLeadership().orElseThrow();
    Candidacy bert = two.campaign(config(NIGHTLY, "bert").build(), Story::work);
    await(NIGHTLY, view -> view.queue().size() == 1);
    one.elections().requestHandover(NIGHTLY, new CandidateName("bert")).get();
    await(
        NIGHTLY, view -> !view.holder().equals(led.holder()) && bert.findLeadership().isPresent());
    anna.close();
    bert.close();
    one.elections().operate(NIGHTLY, new OperatorAct.Pause()).get();
    return leadership;
  }

  /** Work that does not end when told to leaves a predecessor and a lock delay; another waits. */
  void abandon(Fence ledger) throws Exception {
    CampaignConfig deaf =
        config(LEDGER, "anna")
            .fencedBy(ledger)
            .revocation(Revocation.ON_SUSPICION)
            .drainBound(Duration.ofMillis(100))
            .lockDelay(Duration.ofHours(1))
            .finishAfterLoss()
            .build();
    Candidacy anna = one.campaign(deaf, _ -> sleepForever());
    await(LEDGER, _ -> anna.findLeadership().isPresent());
    CampaignConfig waits =
        config(LEDGER, "bert").fencedBy(ledger).priority(7).metadata(Bytes.copyOf(NO_TEXT)).build();
    var _ = two.campaign(waits, Story::work);
    one.elections().revoke(LEDGER, anna.findLeadership().orElseThrow().token()).get();
    await(
        LEDGER,
        view ->
            view.holder().isEmpty()
                && view.queue().size() == 1
                && view.conditions().lockDelay().isPresent());
  }

  /** A fence that no token passes. */
  void failAPromotion() throws Exception {
    Fence broken =
        fence(
            "mailbox",
            _ -> Optional.of(Failure.of(FailureCode.UNAVAILABLE, "the mailbox is full")));
    Candidacy emil = one.campaign(config(MAIL, "emil").fencedBy(broken).build(), Story::work);
    await(MAIL, view -> view.conditions().failedPromotion().isPresent());
    emil.close();
    await(MAIL, view -> view.holder().isEmpty() && view.queue().isEmpty());
  }

  /** The fence has seen larger tokens, so the floor is raised; the leadership then goes on. */
  Leadership hold(Fence post) throws Exception {
    CampaignConfig leads =
        config(BILLING, "carl").fencedBy(post).revocation(Revocation.AFTER_LEASE).build();
    Candidacy carl = one.campaign(leads, Story::work);
    await(
        BILLING,
        view ->
            carl.findLeadership().isPresent()
                && view.holder().filter(h -> h.promoted()).isPresent());
    var _ = two.campaign(config(BILLING, "dora").priority(-3).build(), Story::work);
    await(BILLING, view -> view.queue().size() == 1);
    Leadership leadership = carl.findLeadership().orElseThrow();
    one.elections().recordRun(leadership, Instant.now()).get();
    return leadership;
  }

  /** Keys of several versions, one that is no text, and one that is gone. */
  void store(Leadership leadership) throws Exception {
    put(leadership, "limit", Bytes.utf8("16"));
    put(leadership, "limit", Bytes.utf8("17"));
    put(leadership, "binary", Bytes.copyOf(NO_TEXT));
    put(leadership, "schlüssel", Bytes.utf8("wert ✓"));
    put(leadership, "gone", Bytes.EMPTY);
    FencedStore.Writer writer = FencedStore.Writer.of(leadership);
    one.store().delete(writer, "gone", OptionalLong.empty()).get();
  }

  void put(Leadership leadership, String key, Bytes value) throws Exception {
    FencedStore.Writer writer = FencedStore.Writer.of(leadership);
    one.store().put(writer, key, value, OptionalLong.empty()).get();
  }

  /** Writes what {@code show --json} and {@code get --json} say, a line an answer. */
  void record(Path file, List<String> keys) throws Exception {
    Gson gson = new GsonBuilder().serializeNulls().disableHtmlEscaping().create();
    List<String> lines = new ArrayList<>();
    for (ElectionName election : List.of(NIGHTLY, LEDGER, MAIL, BILLING)) {
      Read<Optional<Elections.Listed>> read = read(election);
      lines.add(gson.toJson(Json.election(read.value().orElseThrow(), read)));
    }
    for (String key : keys) {
      Read<Optional<FencedStore.Stored>> read = one.store().get(key, Freshness.LINEARIZABLE).get();
      lines.add(gson.toJson(Json.stored(key, read.value().orElseThrow(), read)));
    }
    Files.write(file, lines);
  }

  /** A fence in memory that has seen that token. */
  static Fence fence(String name, long highWater) {
    return fence(
        name,
        claim ->
            claim.token().value() > highWater
                ? Optional.empty()
                : Optional.of(Failure.staleToken(name, claim.token().value(), highWater)));
  }

  private static Fence fence(String name, Function<Claim, Optional<Failure>> check) {
    return new Fence() {
      @Override
      public String name() {
        return name;
      }

      @Override
      public void claim(Claim claim) {
        Optional<Failure> refusal = check.apply(claim);
        if (refusal.isPresent()) {
          throw refusal.get().toException();
        }
      }
    };
  }

  private static CampaignConfig.Builder config(ElectionName election, String candidate) {
    return CampaignConfig.of(election, new CandidateName(candidate))
        .metadata(Bytes.utf8("http://" + candidate));
  }

  private static void work(Leadership leadership) throws InterruptedException {
    leadership.stopSignal().await();
  }

  private static void sleepForever() {
    while (true) {
      try {
        TimeUnit.DAYS.sleep(1);
      } catch (InterruptedException _) {
        // Deaf on purpose.
      }
    }
  }

  private ElectionView await(ElectionName election, Predicate<ElectionView> condition)
      throws Exception {
    for (int i = 0; i < 3_000; i++) {
      Optional<ElectionView> view = read(election).value().map(Elections.Listed::view);
      if (view.filter(condition).isPresent()) {
        return view.orElseThrow();
      }
      TimeUnit.MILLISECONDS.sleep(20);
    }
    throw new IllegalStateException("election '" + election + "' is still " + read(election));
  }

  private Read<Optional<Elections.Listed>> read(ElectionName election) throws Exception {
    CompletableFuture<Read<Optional<Elections.Listed>>> read =
        one.elections().find(election, Freshness.LINEARIZABLE);
    return read.get(60, TimeUnit.SECONDS);
  }
}
