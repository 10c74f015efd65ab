package dev.incumbent.core.session;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.lang.reflect.Field;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The checks of each part are reached from {@link ClientProtocol}, and can fail. */
class ClientInvariantsTest {
  private static final String CANDIDACY = "candidacies.byId.";

  private final ClientRig rig = ClientRig.leading();

  static Stream<Arguments> corruptions() {
    return Stream.of(
        arguments("session.state", SessionProtocol.State.NONE, "that was opened has a lease"),
        arguments("lease.lease", Optional.empty(), "a timer ends a held lease"),
        arguments("links.closed", true, "only live links are found"),
        arguments("requests.session", Optional.empty(), "numbers are of this session"),
        arguments("requests.closed", true, "no request outlives the client"),
        arguments(CANDIDACY + "leadership", Optional.empty(), "the event that ends its state"),
        arguments(CANDIDACY + "health.failedInARow", 1, "keeps failing is not fit"),
        arguments(CANDIDACY + "leadership.reasons.lost", true, "each stop cause is signalled"),
        arguments(
            CANDIDACY + "leadership.drain.boundNanos", OptionalLong.of(1), "no bound abandons"));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("corruptions")
  void detectsACorruptedField(String path, Object value, String belief) throws Exception {
    int dot = path.lastIndexOf('.');
    Object owner = follow(path.substring(0, dot));
    field(owner, path.substring(dot + 1)).set(owner, value);

    assertThatThrownBy(rig.protocol::checkInvariants).hasMessageContaining(belief);
  }

  @Test
  void detectsARenewalThatIsNeverDue() throws Exception {
    ((ClientTimers) follow("step.timers")).cancel(new ClientTimers.Key(ClientTimers.Kind.RENEW, 0));

    assertThatThrownBy(rig.protocol::checkInvariants).hasMessageContaining("a timer renews");
  }

  /** Follows fields from the protocol, and takes the content of an optional or a map. */
  private Object follow(String path) throws ReflectiveOperationException {
    Object at = rig.protocol;
    for (String name : path.split("\\.", -1)) {
      at = field(at, name).get(at);
      if (at instanceof Optional<?> optional) {
        at = optional.orElseThrow();
      } else if (at instanceof Map<?, ?> map) {
        at = map.values().iterator().next();
      }
    }
    return at;
  }

  private static Field field(Object owner, String name) throws NoSuchFieldException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }
}
