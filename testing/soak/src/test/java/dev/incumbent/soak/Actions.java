package dev.incumbent.soak;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.LeaderTask;
import dev.incumbent.testing.Await;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** What operators, applications and monitors do to the measured processes. */
final class Actions {
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private Actions() {}

  /** Waits until the election has a leader, and this many candidates in all. */
  static ElectionView awaitCandidates(Coordinator client, String election, int count)
      throws Exception {
    CompletableFuture<ElectionView> found = new CompletableFuture<>();
    Await.until(
        election + " has " + count + " candidates",
        () ->
            find(client, election)
                .filter(it -> it.holder().isPresent() && it.queue().size() == count - 1)
                .map(found::complete)
                .isPresent());
    return found.get();
  }

  /** Hands over to the first standby, and waits until the former leader has rejoined. */
  static void handOver(Coordinator client, String election, int candidates) throws Exception {
    ElectionView before = awaitCandidates(client, election, candidates);
    CandidateName successor = before.queue().getFirst().candidate();
    Await.answer(client.elections().requestHandover(before.election(), successor));
    long token = before.holder().orElseThrow().token().value();
    Await.until(
        election + " has a new leader",
        () ->
            awaitCandidates(client, election, candidates).holder().orElseThrow().token().value()
                > token);
  }

  private static Optional<ElectionView> find(Coordinator client, String election) throws Exception {
    var found = client.elections().find(new ElectionName(election), Freshness.LINEARIZABLE);
    return Await.answer(found).value().map(it -> it.view());
  }

  /** Leads a new election for the duration of the work, and then deletes it. */
  static void leadAndDelete(Coordinator client, String election, LeaderTask work) throws Exception {
    ElectionName name = new ElectionName(election);
    CampaignConfig config = CampaignConfig.of(name, new CandidateName("test")).build();
    try (Candidacy candidacy = client.campaign(config, it -> it.stopSignal().await())) {
      Await.until("the test leads " + election, () -> candidacy.findLeadership().isPresent());
      work.lead(candidacy.findLeadership().orElseThrow());
    }
    delete(client, election);
  }

  static void delete(Coordinator client, String election) throws Exception {
    Await.until(
        election + " is vacant", () -> find(client, election).flatMap(it -> it.holder()).isEmpty());
    Await.answer(client.elections().remove(new ElectionName(election)));
  }

  static HttpResponse<String> get(int port, String path) throws IOException, InterruptedException {
    return HTTP.send(request(port, path).build(), HttpResponse.BodyHandlers.ofString());
  }

  /** Waits until the page is served, and contains the text. */
  static void awaitPage(Subject server, int port, String path, String text) {
    server.await(
        "serves '" + text + "' at " + path,
        () -> {
          try {
            HttpResponse<String> page = get(port, path);
            return page.statusCode() == 200 && page.body().contains(text);
          } catch (IOException _) {
            return false;
          }
        });
  }

  static String post(int port, String path, String json) throws IOException, InterruptedException {
    HttpRequest.Builder request =
        request(port, path)
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(json));
    HttpResponse<String> reply = HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
    assertThat(reply.statusCode()).as(reply.body()).isBetween(200, 299);
    return reply.body();
  }

  private static HttpRequest.Builder request(int port, String path) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
        .timeout(Duration.ofMinutes(2));
  }
}
