package dev.incumbent.cli.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.cli.ExitCode;
import dev.incumbent.hosts.Ports;
import dev.incumbent.output.HttpPage;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class BrowserSiteTest {
  private BrowserSite site = serve(Map.of(), "--allow-host", "Proxy.example");

  private static BrowserSite serve(Map<String, String> environment, String... options) {
    HttpPage.Route page =
        query ->
            HttpPage.of("text/plain", "page " + Integer.parseInt(query.getOrDefault("n", "1")));
    return CommandLine.populateCommand(new BrowserOptions(), options)
        .serve(BrowserOptions.ANY_PORT, Map.of("/", page), environment);
  }

  /** Returns the path of the new site's link. */
  private String restart(Map<String, String> environment, String... options) {
    site.close();
    site = serve(environment, options);
    return URI.create(site.url()).getPath();
  }

  @AfterEach
  void stop() {
    site.close();
  }

  /** Always connects to the site itself, whatever the headers say. */
  private String ask(String request, String headers) throws IOException {
    try (Socket socket = new Socket("127.0.0.1", URI.create(site.url()).getPort())) {
      socket
          .getOutputStream()
          .write((request + " HTTP/1.0\r\n" + headers + "\r\n").getBytes(StandardCharsets.UTF_8));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"localhost", "LocalHost:9000", "127.0.0.1:1", "[::1]:7470", "proxy.example"})
  void answersAddressesAndKnownNames(String host) throws IOException {
    assertThat(ask("GET /?n=%32", "Host: " + host + "\r\n"))
        .contains(" 200 ", "default-src 'none'", "nosniff")
        .endsWith("page 2");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "other.example",
        "localhost.other.example",
        "127.0.0.1.other.example",
        "a.proxy.example",
        "localhost:1@other.example",
        "localhost\r\nHost: other.example"
      })
  void rejectsOtherNames(String host) throws IOException {
    assertThat(ask("GET /", "Host: " + host + "\r\n"))
        .contains(" 403 ", "--allow-host")
        .doesNotContain("page 1");
  }

  @Test
  void rejectsEverythingButAValidGetOfAPage() throws IOException {
    String host = "Host: localhost\r\n";
    assertThat(ask("GET /", "")).contains(" 403 ");
    assertThat(ask("POST /", host)).contains(" 405 ");
    assertThat(ask("OPTIONS /", host)).contains(" 405 ");
    assertThat(ask("GET /missing", host)).contains(" 404 ");
    assertThat(ask("GET /?n=x", host)).contains(" 400 ");
  }

  @Test
  void byDefaultRequiresATokenThatOnlyTheLinkHas() throws IOException {
    String host = "Host: localhost\r\n";
    String earlier = restart(Map.of());
    String path = restart(Map.of("INCUMBENT_ALLOW_ALL_USERS", "false"));
    assertThat(path).matches("/[0-9a-f]{32}/").isNotEqualTo(earlier);
    assertThat(ask("GET " + path, host)).endsWith("page 1").doesNotContainIgnoringCase("cookie");
    for (String other : List.of("/", earlier, path.substring(0, 20), path + "missing")) {
      assertThat(ask("GET " + other, host))
          .contains(" 404 ", "Open the link that")
          .doesNotContain(path.substring(1, 20));
    }
  }

  @Test
  void needsNoTokenIfTheOperatorHasChosenWhoMayConnect() {
    assertThat(restart(Map.of("INCUMBENT_ALLOW_ALL_USERS", "true"))).isEqualTo("/");
    assertThat(restart(Map.of(), "--http", "127.0.0.1:" + Ports.free())).isEqualTo("/");
    assertThat(restart(Map.of(), "--allow-host", "proxy.example")).isEqualTo("/");
  }

  @Test
  void listensOnLoopbackByDefault() {
    assertThat(site.url()).startsWith("http://127.0.0.1:");
    assertThat(site.isLoopback()).isTrue();
  }

  @Test
  void rejectsAnAllowedHostThatIsNoName() {
    CommandLineRun run = CommandLineRun.of("ui", "--allow-host", "*");
    assertThat(run.exitCode()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(run.err()).contains("is not a host name");
  }
}
