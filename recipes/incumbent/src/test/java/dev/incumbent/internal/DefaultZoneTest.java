package dev.incumbent.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DefaultZoneTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "GMT+01:00 | '' | GMT+01:00 | true",
        "GMT | GMT0BST,M3.5.0/1,M10.5.0 | GMT | true",
        "GMT+01:00 | '' | UTC+01:00 | false",
        "GMT+01:00 | '' | Europe/Berlin | false",
        "Europe/Berlin | '' | Europe/Berlin | false",
        "Asia/Tokyo | Asia/Tokyo | Asia/Tokyo | false",
        "GMT | '' | GMT | false",
        "GMT | UTC0 | GMT | false",
        "GMT | GMT0BST | GMT | true",
        "Etc/UTC | '' | Etc/UTC | false"
      })
  void warnsOnlyOfAFixedDefaultThatIsUsed(
      ZoneId zone, String variable, ZoneId used, boolean warns) {
    assertThat(new DefaultZone(zone, variable).findProblem(used).isPresent()).isEqualTo(warns);
  }

  @ParameterizedTest
  @CsvSource({"'GMT0BST,M3.5.0/1,M10.5.0', true", "UTC0, false", "GMT0, false"})
  void warnsAtOffsetZeroIfTheZoneFileHasDaylightSavingTime(
      String rule, boolean warns, @TempDir Path directory) throws Exception {
    Path file = Files.writeString(directory.resolve("zone"), "TZif2\0,\0\n" + rule + "\n");
    ZoneId gmt = ZoneId.of("GMT");

    assertThat(new DefaultZone(gmt, ":" + file).findProblem(gmt).isPresent()).isEqualTo(warns);
    assertThat(new DefaultZone(gmt, file.toString()).findProblem(gmt).isPresent()).isEqualTo(warns);
  }
}
