package dev.incumbent.kit.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionEvent.Kind;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Elections;
import dev.incumbent.election.Freshness;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The metadata that reads and observers return, and paging through elections. */
abstract class ReadChecks extends HandOverChecks {
  private static final Bytes OLD = Bytes.utf8("10.0.0.1:80");
  private static final Bytes NEW = Bytes.utf8("10.0.0.2:80");

  @Test
  public final void reads_showUpdatedMetadata() throws Exception {
    Contender first = contender("first");
    Candidacy leading = campaign(client("one"), first, config -> config.metadata(OLD));
    awaitLead(first, 1);
    Candidacy waiting = enqueue(client("two"), contender("second"), config -> config.metadata(OLD));
    request("the leader's metadata update", () -> leading.updateMetadata(NEW));
    request("a waiting candidate's metadata update", () -> waiting.updateMetadata(NEW));
    ElectionView view = view(client("three")).orElseThrow();
    assertThat(view.holder().orElseThrow().metadata()).isEqualTo(NEW);
    assertThat(view.queue()).extracting(ElectionView.Waiting::metadata).containsExactly(NEW);
  }

  /** An observer receives the leader's metadata with the grant, and again when it is updated. */
  @Test
  public final void observers_areToldOfMetadata() throws Exception {
    RecordingObserver recorder = new RecordingObserver();
    Coordinator client = client("one");
    client.elections().observe(List.of(election()), recorder);
    until("the observer has received the initial state", () -> !recorder.resyncs().isEmpty());
    Contender contender = contender("holder");
    Candidacy leading = campaign(client("two"), contender, config -> config.metadata(OLD));
    awaitLead(contender, 1);
    until(
        "the observer has received the address",
        () -> recorder.metadataOf(Kind.GRANTED).contains(OLD));
    request("an update", () -> leading.updateMetadata(NEW));
    until(
        "the observer has received the new address",
        () -> recorder.metadataOf(Kind.UPDATED).contains(NEW));
  }

  @Test
  public final void reads_pageThroughTheElections() throws Exception {
    Elections elections = client("one").elections();
    List<ElectionName> all = List.of(otherElection("a"), otherElection("b"), otherElection("c"));
    for (ElectionName name : all) {
      Contender contender = contender("leader");
      campaign(client(name.value()), name, contender, _ -> {});
      awaitLead(contender, 1);
    }
    Elections.Page first = page(elections, "");
    assertThat(names(first)).containsExactly(all.get(0), all.get(1));
    assertThat(first.more()).isTrue();
    Elections.Page second = page(elections, all.get(1).value());
    assertThat(names(second)).containsExactly(all.get(2));
    assertThat(second.more()).isFalse();
  }

  private Elections.Page page(Elections elections, String after) {
    return request(
            "a page", () -> elections.list(election().value(), after, 2, Freshness.LINEARIZABLE))
        .value();
  }

  private static List<ElectionName> names(Elections.Page page) {
    return page.elections().stream().map(listed -> listed.view().election()).toList();
  }
}
