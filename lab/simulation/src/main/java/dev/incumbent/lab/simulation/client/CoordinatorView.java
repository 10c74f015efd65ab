package dev.incumbent.lab.simulation.client;

import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import java.util.List;
import java.util.Optional;

/** What a client and its workload can look up about their coordinator, without a message. */
public interface CoordinatorView {
  /** The addresses that clients connect to. */
  List<String> addresses();

  /** The true state of an election, whether or not any process knows it. */
  Optional<ElectionView> election(ElectionName name);
}
