package dev.incumbent.client.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.internal.LockNames;
import dev.incumbent.kit.store.InMemoryLeaseStore;
import dev.incumbent.kit.store.MemoryRecords;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.store.StoredRecord;
import dev.incumbent.testing.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class StoreListingTest {
  private final MemoryRecords records = new MemoryRecords();
  private final InMemoryLeaseStore store = new InMemoryLeaseStore(records, true);

  private void put(String holder, String... names) {
    for (String name : names) {
      records.put(new ElectionName(name), Optional.of(new StoredRecord(1, 1, holder, Bytes.EMPTY)));
    }
  }

  private List<String> listAll(String prefix, int limit) {
    List<String> all = new ArrayList<>();
    Optional<String> after = Optional.of("");
    while (after.isPresent()) {
      var range = StoreListing.page(store, prefix, after.get(), limit);
      assertThat(range.names()).hasSizeLessThanOrEqualTo(limit);
      range.names().forEach(it -> all.add(it.value()));
      after = range.names().size() == limit ? Optional.of(all.getLast()) : range.end();
    }
    return all;
  }

  @Test
  void skipsIdleWideElectionsExceptTheFirstAtEveryPageSize() {
    put("", "a", "g/lock/0", "g/lock/000001", "g/lock/000002", "g/lock/060000", "g/lock/1");
    put("", "h/lock/000005", "h/lock/000006", "z");
    put("x#lock", "g/lock/000003", "g/lock/065535", "g/lock/065536", "g/lock/09", "g/lock/2");
    for (int limit = 1; limit < 15; limit++) {
      assertThat(String.join(" ", listAll("", limit)).replace("/lock/", ""))
          .isEqualTo("a g0 g000001 g000003 g065535 g065536 g09 g1 g2 h000005 z");
      assertThat(listAll("h/lock/", limit)).containsExactly("h/lock/000005");
      assertThat(listAll("h/lock/0", limit)).containsExactly("h/lock/000005", "h/lock/000006");
    }
  }

  @Test
  void findsTheWidthsOfAGroup() throws Exception {
    try (Coordinator client = StoreCoordinators.connect(store, ClientConfig.of("a"), "memory")) {
      for (String name :
          "a/lock/0 b/lock/255 c/lock/000000 d/lock/0 d/lock/065535 e/lock/000009 e/lock/1 f/lock/0/lock/000001"
              .split(" ", -1)) {
        var config = CampaignConfig.of(new ElectionName(name), new CandidateName("a")).build();
        Await.answer(client.campaign(config, _ -> {}).finished());
      }
      assertThat(groups(client, false)).isEqualTo("abde");
      assertThat(groups(client, true)).isEqualTo("cde");
    }
  }

  @Test
  void k3_anUnreadableElectionCountsAsAUseOfItsWidth() throws Exception {
    put("", "a/lock/7", "b/lock/000007");
    try (Coordinator client = StoreCoordinators.connect(store, ClientConfig.of("a"), "memory")) {
      assertThat(groups(client, false)).isEqualTo("a");
      assertThat(groups(client, true)).isEqualTo("b");
    }
  }

  private static String groups(Coordinator client, boolean wide) throws Exception {
    StringBuilder used = new StringBuilder();
    for (String group : List.of("a", "b", "c", "d", "e", "f", "g")) {
      used.append(Await.answer(LockNames.isUsed(client.elections(), group, wide)) ? group : "");
    }
    return used.toString();
  }

  /** 0xCBF43926 is the published check value of CRC-32, and 0x3926 is 14630. */
  @Test
  void k3_theElectionOfAWideKeyNeverChanges() {
    assertThat(LockNames.stripeOf("g", "123456789", true).election().value())
        .isEqualTo("g/lock/014630");
  }
}
