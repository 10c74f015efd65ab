package dev.incumbent.core.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Names;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.PermissionDeniedException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PermissionTest {
  @ParameterizedTest
  @CsvSource({
    "orders/, orders/eu, true",
    "orders/, orders/shard/3, true",
    "orders/, orders, false",
    "orders/, orders-archive/eu, false",
    "orders, orders, true",
    "orders, orders/member/0, true",
    "orders, orders-archive, false",
    "orders, orders.eu, false",
    "orders, Orders, false",
    "orders, x/orders, false",
    "orders-*, orders-archive, true",
    "orders-*, orders, false",
    "or*rs, orders, false",
    "*, anything/at/all, true",
    "orders/, job/orders.settle, true",
    "orders, job/orders, true",
    "orders, job/orders-archive, false",
    "orders/, job/billing.orders, false",
    "job/, job/billing, true",
    "job/nightly, job/nightly2, false",
    "caf\u00e9/, cafe\u0301/x, true",
    "cafe*, cafe\u0301, false"
  })
  void prefixMatchesWholeSegments(String prefix, String election, boolean matches) {
    Principal principal = new Principal("a", List.of(Permission.lead(prefix)));

    assertThat(principal.mayLead(new ElectionName(election))).isEqualTo(matches);
    assertThat(principal.mayOperate(new ElectionName(election))).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"orders/", "a:b c%41,+$\\?#", "\u6ce8\u6587/\ud83d\ude00"})
  void uriIsAsciiAndKeepsThePrefix(String prefix) {
    Permission permission = Permission.operate(prefix);

    assertThat(permission.uri()).matches("[!-~]+");
    assertThat(Permission.parse(permission.uri())).contains(permission);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "incumbent:lead:",
        "incumbent:lead",
        "incumbent:lead:%0A",
        "incumbent:admin:orders/",
        "incumbent:administrator",
        "incumbent://node",
        "spiffe://example.org/incumbent:admin"
      })
  void malformedUriAllowsNothing(String uri) {
    assertThat(Permission.parse(uri)).isEmpty();
  }

  @Test
  void denialIsTypedAndUsesACodeThatEveryReleaseDecodes() {
    Failure denial = Permission.lead("a'; rm x").deniedTo("orders");

    assertThat(denial.code()).isEqualTo(FailureCode.REJECTED);
    assertThat(denial.toException()).isInstanceOf(PermissionDeniedException.class);
    assertThat(denial.message()).endsWith("incumbent certs issue orders --lead 'a'\\''; rm x'");
  }

  @ParameterizedTest
  @CsvSource({
    "shop/tenants/member/0, --lead shop/tenants/member/ --lead shop/tenants/shard/",
    "tenants/shard/17, --lead tenants/member/ --lead tenants/shard/",
    "accounts/lock/255, --lead accounts/lock/",
    "accounts/lock/065535, --lead accounts/lock/",
    "accounts/lock/main, --lead accounts/lock/main"
  })
  void denialAdvisesThePermissionsOfTheWholeGroup(String election, String options) {
    assertThat(Permission.lead(election).deniedTo("app").message())
        .endsWith("incumbent certs issue app " + options);
  }

  @Test
  void longestLabelStillFitsAfterTheName() {
    String label = new Principal("orders", List.of()).label("\ud83d\ude00".repeat(63));

    assertThat(Names.require("label", label)).startsWith("CN=orders (");
  }
}
