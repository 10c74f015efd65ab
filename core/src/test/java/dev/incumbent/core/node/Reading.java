package dev.incumbent.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.Query;
import dev.incumbent.core.protocol.ServerMessage.ReadAnswer;
import dev.incumbent.core.protocol.ServerMessage.ReadFailed;
import dev.incumbent.error.FailureCode;
import java.util.List;

/** A node and one stream that reads from it. */
abstract class Reading {
  static final Query ELECTION = new Query.Election(TestClient.ELECTION);

  final HostHarness node = HostHarness.ofThree("a");

  void read(long id, Query query, boolean stale) {
    node.receive(1, new ClientMessage.Read(id, query, stale));
  }

  FailureCode failure() {
    return node.take(1, ReadFailed.class).getFirst().failure().code();
  }

  ReadAnswer answer() {
    List<ReadAnswer> answers = node.take(1, ReadAnswer.class);
    assertThat(answers).hasSize(1);
    return answers.getFirst();
  }
}
