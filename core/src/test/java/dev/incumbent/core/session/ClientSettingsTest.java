package dev.incumbent.core.session;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.incumbent.lease.LeaseTimings;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ClientSettingsTest {
  @ParameterizedTest
  @ValueSource(ints = {0, 65})
  void rejectsTooFewOrTooManyAddresses(int count) {
    List<String> addresses = IntStream.range(0, count).mapToObj(it -> "node:" + it).toList();
    OptionalLong none = OptionalLong.empty();

    assertThatIllegalArgumentException()
        .isThrownBy(() -> new ClientSettings(LeaseTimings.defaults(), "a", addresses, none, none))
        .withMessage(count + " addresses given: expected 1 to 64");
  }
}
