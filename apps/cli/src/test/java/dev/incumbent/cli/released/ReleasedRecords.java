package dev.incumbent.cli.released;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.incumbent.client.store.StoreCoordinators;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Elections;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Read;
import dev.incumbent.kit.store.InMemoryLeaseStore;
import dev.incumbent.kit.store.MemoryRecords;
import dev.incumbent.monitor.format.Json;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.store.StoredRecord;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * The records that a released version left in a real store. An adapter's test, in the adapter's
 * package, finds and decodes them with the adapter's code. This class then opens them without a
 * server.
 */
public final class ReleasedRecords {
  /** The elections in each dump, in order of name. */
  public static final List<ElectionName> ELECTIONS =
      List.of(Story.BILLING, Story.LEDGER, Story.MAIL, Story.NIGHTLY);

  private ReleasedRecords() {}

  /** Everything that the store contained, as its own client returned it. */
  public static JsonElement dump(Released release, String store) throws IOException {
    return JsonParser.parseString(release.text(store + ".json"));
  }

  /**
   * Checks that the decoded records give the answers that they gave then, and that tokens continue.
   *
   * @param decode finds and decodes the record of an election in the store's dump
   */
  public static void assertOpensWhole(
      Released release, String store, String clusterId, Function<ElectionName, StoredRecord> decode)
      throws Exception {
    MemoryRecords records = new MemoryRecords(clusterId);
    ELECTIONS.forEach(election -> records.put(election, Optional.of(decode.apply(election))));
    assertThat(records.read(Story.BILLING).map(it -> it.token() + " " + it.holder()))
        .contains("9001 carl");
    InMemoryLeaseStore memory = new InMemoryLeaseStore(records, true);
    try (Coordinator coordinator =
        StoreCoordinators.connect(memory, ClientConfig.of("test"), store)) {
      assertOpensWhole(release, store, coordinator);
    }
  }

  /** The same for a coordinator whose server has been given the dump. */
  public static void assertOpensWhole(Released release, String store, Coordinator coordinator)
      throws Exception {
    long lastMailToken = 0;
    for (EarlierAnswer answer : release.answers(store + ".jsonl")) {
      JsonObject said = answer.said();
      ElectionName election = new ElectionName(said.get("election").getAsString());
      Read<Optional<Elections.Listed>> read =
          coordinator.elections().find(election, Freshness.LINEARIZABLE).get(60, TimeUnit.SECONDS);
      answer.assertContainedIn(Json.election(read.value().orElseThrow(), read));
      if (election.equals(Story.MAIL)) {
        lastMailToken =
            said.getAsJsonArray("history").get(0).getAsJsonObject().get("token").getAsLong();
      }
    }
    assertThat(lastMailToken).isPositive();
    assertThat(Released.lead(coordinator, Story.MAIL.value()).token().value())
        .isGreaterThan(lastMailToken);
  }
}
