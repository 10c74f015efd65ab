package dev.incumbent.coordinators.s3;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.incumbent.cli.released.Released;
import dev.incumbent.cli.released.ReleasedRecords;
import java.util.Base64;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** S-1: the objects that released versions left in an S3 bucket come back whole. */
final class ReleasedS3Test {
  @ParameterizedTest
  @EnumSource(names = "V0_3")
  void opensTheObjectsOfAReleasedVersion(Released release) throws Exception {
    JsonObject objects = ReleasedRecords.dump(release, "s3").getAsJsonObject();
    String id =
        download(objects.remove("incumbent/coordinator")).parse(S3LeaseStore.ID).field("cluster");
    S3ElectionKeys keys = new S3ElectionKeys("incumbent/elections/");

    assertThat(objects.keySet().stream().flatMap(key -> keys.nameOf(key).stream()))
        .containsExactlyInAnyOrderElementsOf(ReleasedRecords.ELECTIONS);
    ReleasedRecords.assertOpensWhole(
        release,
        "s3",
        id,
        election -> {
          S3LeaseStore.Found found = S3LeaseStore.parse(download(objects.get(keys.of(election))));
          assertThat(found.cluster()).isEqualTo(id);
          return found.stored();
        });
  }

  private static S3Bucket.Download download(JsonElement content) {
    return new S3Bucket.Download("etag", Base64.getDecoder().decode(content.getAsString()), false);
  }
}
