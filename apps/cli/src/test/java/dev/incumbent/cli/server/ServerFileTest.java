package dev.incumbent.cli.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.cli.CommandFailedException;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A configuration as people write it. */
final class ServerFileTest {
  private static final String LISTEN = "listen: 127.0.0.1:7601\n";
  private static final Map<String, String> ENVIRONMENT =
      Map.of("DATA_DIR", "/srv/incumbent", "HOME", "/srv/anna", "EMPTY", "");

  @TempDir Path directory;

  private ServerSettings read(String text) throws IOException {
    return read(text, StandardCharsets.UTF_8);
  }

  private ServerSettings read(String text, Charset charset) throws IOException {
    Path file = Files.write(directory.resolve("server.yaml"), text.getBytes(charset));
    return ServerFile.read(file, ENVIRONMENT);
  }

  private void refused(String text, Charset charset, String... words) {
    assertThatThrownBy(() -> read(text, charset))
        .isInstanceOf(CommandFailedException.class)
        .hasMessageContainingAll(words)
        .hasMessageFindingMatch("(allowed|expected):? ")
        .hasMessageNotContaining("\n");
  }

  private void refused(String text, String... words) {
    refused(text, StandardCharsets.UTF_8, words);
  }

  @ParameterizedTest
  @ValueSource(strings = {"true", "True", "yes", "ON", "\"true\"", "'yes'"})
  void acceptsEverySpellingOfTrue(String yes) throws IOException {
    assertThat(read(LISTEN + "bootstrap: " + yes).bootstrap()).contains(true);
  }

  @ParameterizedTest
  @ValueSource(strings = {"false", "No", "off"})
  void acceptsEverySpellingOfFalse(String no) throws IOException {
    assertThat(read(LISTEN + "insecure-network: " + no).insecureNetwork()).contains(false);
  }

  @ParameterizedTest
  @CsvSource({"5 s,5000", "PT5S,5000", "pt1m,60000", "1.5s,1500", "2m,120000", "'\"500ms\"',500"})
  void readsDurationsAsOtherProgramsWriteThem(String text, long millis) throws IOException {
    assertThat(read("max-ttl: " + text).tuning().maxTtl()).contains(Duration.ofMillis(millis));
  }

  @Test
  void asksForTheUnitOfADuration() {
    refused("max-ttl: 5000", "'max-ttl'", "'5000' has no unit", "500ms");
    refused("max-ttl: PT", "'PT' is invalid");
    refused("max-ttl: P400D", "8760h");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "peers: a:1,b:2,c:3",
        "peers: a:1, b:2 c:3",
        "peers: [a:1, 'b:2', c:3]",
        "peers:\n  - a:1\n  - b:2\n  - c:3",
        "peers:\n- a:1\n- b:2,c:3"
      })
  void readsPeersAsAListOrInOneLine(String text) throws IOException {
    assertThat(read(text).peers()).isEqualTo(List.of("a:1", "b:2", "c:3"));
  }

  @Test
  void readsQuotedNumbersAndComments() throws IOException {
    ServerSettings settings = read("listen: 127.0.0.1:7601 # here\nraft-port: \"7701\"");
    assertThat(settings.listen()).contains("127.0.0.1:7601");
    assertThat(settings.raftPort()).contains(7701);
  }

  @Test
  void expandsWhatAShellWould() throws IOException {
    assertThat(read("data: ${DATA_DIR}/n1").data()).contains(Path.of("/srv/incumbent/n1"));
    assertThat(read("data: ~/data").data()).contains(Path.of("/srv/anna/data"));
    assertThat(read("data: ${EMPTY:-/x}").data()).contains(Path.of("/x"));
    assertThat(read("data: $HOME/data").data()).contains(Path.of("/srv/anna/data"));
    assertThat(read("data: ${EMPTY:-$HOME/x}").data()).contains(Path.of("/srv/anna/x"));
    refused("data: $DATA/n1", "'DATA' is not set");
    refused("data: ${DATA}", "'data'", "'DATA' is not set");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "UTF-8", "UTF-32LE"})
  void readsEveryUnicodeWithItsMark(String charset) throws IOException {
    ServerSettings settings = read("\ufeff# für\n" + LISTEN, Charset.forName(charset));
    assertThat(settings.listen()).contains("127.0.0.1:7601");
  }

  @Test
  void rejectsAFileThatIsNotUnicode() {
    Charset latin = StandardCharsets.ISO_8859_1;
    refused("# für München\n" + LISTEN, latin, "server.yaml", "not valid Unicode");
    refused(LISTEN + "data: /srv/für", latin, "server.yaml", "not valid Unicode");
    refused(LISTEN, StandardCharsets.UTF_16LE, "server.yaml", "binary data");
  }

  @Test
  void readsCharactersOutsideTheBasicPlaneAtAnyPosition() throws IOException {
    for (String start : List.of("# ", "#  ")) {
      assertThat(read(start + "😀".repeat(2_000) + "\n" + LISTEN).listen()).isPresent();
    }
  }

  @Test
  void namesThePlaceOfWhatOnlyLooksLikeASpace() throws IOException {
    refused("listen:\u00a0127.0.0.1:7601", "no-break space (U+00A0)", "line 1, column 1");
    refused(LISTEN + "data:\u00a0x\nbind: y", "server.yaml", "line 2, column 1");
    refused(LISTEN + "data: x\u200b", "(U+200B)", "line 2, column 7");
    refused(LISTEN + "data: >\n  x\u00a0\n", "(U+00A0)", "line 2, column 7");
    refused(LISTEN + "data: a\tb", "line 2");
    refused("peers:\n\t- a:1", "server.yaml", "TAB", "line 2, column 1");
    assertThat(read("data: 'a\u00a0b' # \u00a0").data()).contains(Path.of("a\u00a0b"));
  }

  @Test
  void reportsThatAFileIsEmptyOrNotYaml() {
    refused("", "is empty");
    refused("\n # only this\n", "is empty");
    refused("listen", "expected a map with keys from [listen, ");
    refused(LISTEN + "data: 'x\n", "is not valid YAML", "line ");
    refused(LISTEN + LISTEN, "is not valid YAML", "duplicate key");
    refused("data: \"\\U99999999\"", "server.yaml", "escape sequence");
  }

  @Test
  void refusesWhatASettingCannotBe() {
    refused("listen: [a, b]", "'listen'", "expected a single value");
    refused("peers: {a: b}", "'peers'", "a list of host:port");
    refused("bootstrap: maybe", "'bootstrap'", "true or false");
    refused("raft-port: 7701.5", "'raft-port'", "an integer");
    refused("http: 9480", "'http'", "host:port");
    refused("port: 1", "'port'", "is unknown");
  }

  @Test
  void optionsCountBeforeTheFile() throws IOException {
    ServerSettings file = read(LISTEN + "data: x\npeers: a:1\nraft-port: 1\nmax-ttl: 5s");
    ServerSettings given = read("data: y\nraft-port: 2\nmax-ttl: 6s\nhttp: h:3");

    ServerSettings both = given.orElse(file);

    assertThat(both.listen()).isEqualTo(file.listen());
    assertThat(both.peers()).isEqualTo(file.peers());
    assertThat(both.data()).contains(Path.of("y"));
    assertThat(both.raftPort()).contains(2);
    assertThat(both.tuning().maxTtl()).contains(Duration.ofSeconds(6));
    assertThat(both.service().http()).hasToString("Optional[h:3]");
  }

  @Test
  void keepsADataDirectoryThatAnEarlierVersionNamedAfterTheVariable() throws IOException {
    Path literal = Files.createDirectories(directory.resolve("$HOME/data"));
    assertThat(read("data: " + literal).data()).contains(literal);
  }

  @Test
  void namesAnEmptySettingAndTypographicQuotes() throws IOException {
    refused(LISTEN + "http:\n", "'http'", "is empty at line 2");
    refused(LISTEN + "data: “/srv/x”", "quotation mark (U+201C)", "line 2, column 7");
    refused(LISTEN + "data: /srv/x”", "quotation mark (U+201D)");
    refused("peers: [a:1, ‘b:2’]", "quotation mark (U+2018)", "line 1, column 14");
    assertThat(read("bind: anna’s").network().bind()).contains("anna’s");
  }

  @Test
  void readsAnAliasOfAValueAndAPortWithoutAHost() throws IOException {
    ServerSettings settings = read("---\nlisten: &me a:1\npeers: [*me, b:2]\nhttp: :9480\n...\n");
    assertThat(settings.peers()).containsExactly("a:1", "b:2");
    assertThat(settings.service().http()).hasToString("Optional[0.0.0.0:9480]");
  }

  @Test
  void rejectsDeepHugeAndSelfRepeatingYaml() {
    refused("peers: " + "[".repeat(20_000), "'peers'", "is nested at line 1");
    refused("peers: &a [x, x]\nhistory: [*a, *a]", "unusable alias at line 2");
    refused("peers: [" + "x,".repeat(101) + "]", "at most 100 items");
    refused("history: " + "9".repeat(5_000), "at most 4096 characters");
    refused("#".repeat(300_000), "is too large");
    refused(LISTEN + "---\n" + LISTEN, "second YAML document");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"h:5432:db:app:Sesame", "PW=Sesame: x", "password: Sesame", "data: *Sesame"})
  void repeatsNoValueOfAWrongFile(String text) {
    assertThatThrownBy(() -> read(text))
        .isInstanceOf(CommandFailedException.class)
        .hasMessageNotContaining("Sesame");
  }
}
