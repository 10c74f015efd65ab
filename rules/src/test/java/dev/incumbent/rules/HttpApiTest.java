package dev.incumbent.rules;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cli.http.HttpPages;
import dev.incumbent.cluster.folder.Address;
import dev.incumbent.hosts.Ports;
import dev.incumbent.output.HttpPage;
import dev.incumbent.output.PrometheusText;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** The violations that {@link HttpApi} must report. {@link JsonApiTest} checks the product. */
class HttpApiTest {
  @Test
  void reportsARouteThatIsGoneOrHasAnotherStatus() throws Exception {
    Promises before = api("/ready", true, ends("reason", "lost"));

    assertThat(before.brokenBy(api("/readyz", true, ends("reason", "lost"))))
        .contains("x no longer has: GET /ready returns 200 text/plain");
    assertThat(before.brokenBy(api("/ready", false, ends("reason", "lost"))))
        .contains("x no longer has: HEAD /ready returns 200 text/plain");
  }

  @Test
  void reportsAMetricWithAnotherNameTypeOrLabel() throws Exception {
    assertThat(broken(new PrometheusText().counter("other_total", "Ends.", 1, "reason", "lost")))
        .contains("x no longer has: ends_total");
    assertThat(broken(new PrometheusText().gauge("ends_total", "Ends.", 1, "reason", "lost")))
        .contains("x no longer has: ends_total is a counter");
    assertThat(broken(ends("reason", "lost")))
        .containsExactly("x no longer has: ends_total has the label election");
    assertThat(broken(ends("election", "a", "reason", "gone")))
        .containsExactly("x no longer has: ends_total has the label reason=\"lost\"");
  }

  @Test
  void acceptsNewMetricsAndLabels() throws Exception {
    PrometheusText grown = ends("election", "b", "reason", "lost", "zone", "c");

    assertThat(broken(grown.gauge("more", "More.", 1))).isEmpty();
  }

  private static List<String> broken(PrometheusText after) throws Exception {
    return api("/ready", true, ends("election", "a", "reason", "lost"))
        .brokenBy(api("/ready", true, after));
  }

  private static PrometheusText ends(String... labels) {
    return new PrometheusText().counter("ends_total", "Ends.", 1, labels);
  }

  private static Promises api(String route, boolean ready, PrometheusText metrics)
      throws Exception {
    int port = Ports.free(1).getFirst();
    Map<String, Supplier<HttpPage>> pages =
        Map.of(
            route,
            () -> HttpPage.verdict(ready, "text"),
            "/metrics",
            () -> HttpPage.metrics(metrics));
    HttpPages serving = HttpPages.serve(new Address("127.0.0.1", port), new TreeMap<>(pages));
    try (serving) {
      Promises promises = new Promises();
      promises.add("x", new HttpApi(port).routes("/ready"));
      promises.add("x", new HttpApi(port).metrics());
      return promises;
    }
  }
}
