package dev.incumbent.coordinators.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class NoProxyListTest {
  /** In the result, ALL stands for the empty entry, which matches every host. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "api.example.com | .example.com,10.0.0.0/8       | .example.com 10.0.0.0/8",
        "api.example.com | 'localhost, .svc , '          | localhost .svc",
        "api.example.com | localhost .svc                | localhost .svc",
        "api.example.com | *.Example.com                 | ALL",
        "api.example.com | *                             | ALL",
        "api.example.org | *.example.com,my_host,[::1],a | a",
        "apixexample.com | *.example.com,a               | a",
        "10.96.0.1       | 10.*                          | ALL",
        "110.96.0.1      | 10.*,a                        | a",
      })
  void keepsPlainEntriesAndEvaluatesTheOthers(String host, String given, String result) {
    assertThat(NoProxyList.normalize(given.split(",", -1), "https://" + host + ":6443/"))
        .containsExactly(result.replace("ALL", "").split(" ", -1));
  }
}
