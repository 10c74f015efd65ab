package dev.incumbent.coordinators.consul;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import dev.incumbent.cli.released.Released;
import dev.incumbent.cli.released.ReleasedRecords;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** S-1: the keys and values that released versions left in Consul come back whole. */
final class ReleasedConsulTest {
  /** The value of the key {@code incumbent/coordinator}. */
  private static final Map<Released, String> IDS =
      Map.of(
          Released.V0_2,
          "16f59259-09d0-4782-9b41-734df91c3fb5",
          Released.V0_3,
          "4d1aa97d-11aa-43fd-ad0b-87086f0c35d3");

  @ParameterizedTest
  @EnumSource(names = {"V0_2", "V0_3"})
  void opensTheKeysOfAReleasedVersion(Released release) throws Exception {
    Map<String, String> answers = new HashMap<>();
    for (JsonElement entry : ReleasedRecords.dump(release, "consul").getAsJsonArray()) {
      answers.put(entry.getAsJsonObject().get("Key").getAsString(), "[" + entry + "]");
    }
    ElectionKeys keys = new ElectionKeys("incumbent/elections/");

    ReleasedRecords.assertOpensWhole(
        release,
        "consul",
        IDS.get(release),
        election -> {
          KeptRecord record = KeptRecord.of(answers.get(keys.of(election)));
          assertThat(record.cluster()).isEqualTo(IDS.get(release));
          return record.stored();
        });
  }
}
