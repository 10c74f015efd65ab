package dev.incumbent.coordinators.consul;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import dev.incumbent.cli.released.ReleasedRecords;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** S-1: the keys and values that 7e80856c left in Consul come back whole. */
final class ReleasedConsulTest {
  /** The value of the key {@code incumbent/coordinator}. */
  private static final String ID = "16f59259-09d0-4782-9b41-734df91c3fb5";

  @Test
  void opensTheKeysOfAReleasedVersion() throws Exception {
    Map<String, String> answers = new HashMap<>();
    for (JsonElement entry : ReleasedRecords.dump("consul").getAsJsonArray()) {
      answers.put(entry.getAsJsonObject().get("Key").getAsString(), "[" + entry + "]");
    }
    ElectionKeys keys = new ElectionKeys("incumbent/elections/");

    ReleasedRecords.assertOpensWhole(
        "consul",
        ID,
        election -> {
          KeptRecord record = KeptRecord.of(answers.get(keys.of(election)));
          assertThat(record.cluster()).isEqualTo(ID);
          return record.stored();
        });
  }
}
