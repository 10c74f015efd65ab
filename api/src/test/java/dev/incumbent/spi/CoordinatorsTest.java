package dev.incumbent.spi;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** This module has no coordinator on its class path: as an application that forgot to add one. */
final class CoordinatorsTest {
  private static final ClientConfig CONFIG = ClientConfig.of("nightly");

  @ParameterizedTest
  @CsvSource({
    "incumbent://h:1, incumbent-cluster",
    "etcd://h:1/p, incumbent-coordinator-etcd",
    "zookeeper://h:1/p, incumbent-coordinator-zookeeper",
    "kubernetes:, incumbent-coordinator-kubernetes",
    "consul://h, incumbent-coordinator-consul",
    "mongodb://h/db, incumbent-coordinator-mongodb",
    "mongodb+srv://h/db, incumbent-coordinator-mongodb",
    "dynamodb://table, incumbent-coordinator-dynamodb",
    "rediss://h, incumbent-coordinator-redis",
    "jdbc:sqlite:f, incumbent-coordinator-jdbc",
    "mem:orders, incumbent-test"
  })
  void namesTheArtifactToAdd(String uri, String artifact) {
    assertThatThrownBy(() -> Coordinators.connect(uri, CONFIG))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("'" + uri + "' needs dev.incumbent:" + artifact)
        .hasMessageContaining("merge the service files in META-INF/services");
  }

  @ParameterizedTest
  @CsvSource({
    "raft://anna:ge?h;eim@h:1/p?x=geheim, raft://h:1/p",
    "anna:geheim@h:1, h:1",
    "127.0.0.1:1, 127.0.0.1:1",
    "//h:1, //h:1",
    "'', ''"
  })
  void rejectsAnUnknownSchemeWithoutShowingThePassword(String uri, String shown) {
    assertThatThrownBy(() -> Coordinators.connect(uri, CONFIG))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("coordinator '" + shown + "' has no known scheme; allowed: none");
  }
}
