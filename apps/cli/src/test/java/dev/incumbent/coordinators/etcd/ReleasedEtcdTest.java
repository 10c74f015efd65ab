package dev.incumbent.coordinators.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import dev.incumbent.cli.released.Released;
import dev.incumbent.cli.released.ReleasedRecords;
import io.etcd.jetcd.ByteSequence;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** S-1: the keys and values that released versions left in etcd come back whole. */
final class ReleasedEtcdTest {
  private static final Map<Released, String> IDS =
      Map.of(
          Released.V0_2,
          "806c8506-6322-428b-863e-1c4c29ab9de7",
          Released.V0_3,
          "23395b9f-f5ff-4a2f-8598-6c9428490c33");

  @ParameterizedTest
  @EnumSource(names = {"V0_2", "V0_3"})
  void opensTheKeysOfAReleasedVersion(Released release) throws Exception {
    Map<ByteSequence, ByteSequence> keys = new LinkedHashMap<>();
    for (JsonElement entry : ReleasedRecords.dump(release, "etcd").getAsJsonArray()) {
      keys.put(bytes(entry, "key"), bytes(entry, "value"));
    }
    EtcdLayout layout = new EtcdLayout("/incumbent");
    String id = EtcdLayout.id(keys.remove(layout.cluster()));

    assertThat(id).isEqualTo(IDS.get(release));
    assertThat(keys.keySet().stream().flatMap(key -> layout.name(key).stream()))
        .isEqualTo(ReleasedRecords.ELECTIONS);
    ReleasedRecords.assertOpensWhole(
        release, "etcd", id, election -> EtcdLayout.record(keys.get(layout.election(election))));
  }

  private static ByteSequence bytes(JsonElement entry, String field) {
    String base64 = entry.getAsJsonObject().get(field).getAsString();
    return ByteSequence.from(Base64.getDecoder().decode(base64));
  }
}
