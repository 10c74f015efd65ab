package dev.incumbent.agent;

import static java.nio.file.attribute.PosixFilePermissions.fromString;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.Headers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The token of an agent without {@code --token-file}. */
final class DefaultTokenTest {
  @TempDir Path home;

  private Path file() {
    return home.resolve(".incumbent/agent-7460.token");
  }

  /** Starts an agent, and returns the token that it accepts. */
  private String start() throws IOException {
    ApiAccess access = ApiAccess.ofUser(home, 7460);
    String token = Files.readString(file()).strip();
    access.check(bearing(token));
    assertThat(token).matches("[0-9a-f]{64}");
    assertThat(Files.getPosixFilePermissions(file())).isEqualTo(fromString("rw-------"));
    assertThat(file().getParent().toFile().list()).hasSize(1);
    return token;
  }

  @Test
  void rejectsOtherCallersAndNamesBothRemedies() {
    ApiAccess access = ApiAccess.ofUser(home, 7460);

    for (String header : new String[] {"", "Bearer ", "Bearer " + "0".repeat(64)}) {
      assertThatThrownBy(() -> access.check(Headers.of("Host", "[::1]", "Authorization", header)))
          .hasMessageContainingAll(
              "the agent's user", "~/.incumbent/agent-7460.token", "INCUMBENT_ALLOW_ALL_USERS=true")
          .hasMessageNotContaining(home.toString());
    }
  }

  @Test
  void rejectsTheTokenThatApplicationsSentToItsPortWhileItWasDown() throws IOException {
    String earlier = start();

    ApiAccess restarted = ApiAccess.ofUser(home, 7460);

    assertThatThrownBy(() -> restarted.check(bearing(earlier))).isInstanceOf(ApiException.class);
  }

  @Test
  void keepsItsApplicationsWhenAnotherAgentReplacesTheFile() throws IOException {
    ApiAccess first = ApiAccess.ofUser(home, 7460);
    String own = Files.readString(file()).strip();

    String later = start();

    first.check(bearing(later));
    first.check(bearing(own));
    Files.writeString(file(), "");
    assertThatThrownBy(() -> first.check(bearing(""))).isInstanceOf(ApiException.class);
    Files.delete(file());
    first.check(bearing(own));
    assertThatThrownBy(() -> first.check(bearing(later))).isInstanceOf(ApiException.class);
  }

  private static Headers bearing(String token) {
    return Headers.of("Host", "127.0.0.1", "Authorization", "Bearer " + token);
  }

  @Test
  void replacesATokenThatOthersCouldReadOrThatIsUnusable() throws IOException {
    String exposed = start();
    Files.setPosixFilePermissions(file(), fromString("rw-r--r--"));
    String second = start();
    assertThat(second).isNotEqualTo(exposed);

    Path target = Files.move(file(), home.resolve("elsewhere"));
    Files.createSymbolicLink(file(), target);
    assertThat(start()).isNotEqualTo(second);
    assertThat(target).hasContent(second);

    for (byte[] content : new byte[][] {{}, {(byte) 0xff}}) {
      Files.write(file(), content);
      start();
    }
  }

  @Test
  void doesNotStartWithoutAPlaceForTheToken() throws IOException {
    Files.createFile(home.resolve(".incumbent"));

    assertThatThrownBy(() -> ApiAccess.ofUser(home, 7460))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll(file().toString(), "--token-file", "INCUMBENT_ALLOW_ALL_USERS");
  }
}
