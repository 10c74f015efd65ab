package dev.incumbent.coordinators.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.coordinators.jdbc.internal.MysqlSettings;
import dev.incumbent.spi.internal.JdbcHosts;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a server of MySQL's or MariaDB's is refused or warned of for, and what its URL may say. */
final class MysqlSettingsTest {
  private static final Map<String, String> USUAL =
      Map.of(
          "read_only", "OFF",
          "wsrep_on", "OFF",
          "max_allowed_packet", "16777216",
          "innodb_flush_log_at_trx_commit", "1",
          "log_bin", "ON",
          "sync_binlog", "1");

  private static MysqlSettings with(String... namesAndValues) {
    Map<String, String> settings = new HashMap<>(USUAL);
    for (int i = 0; i < namesAndValues.length; i += 2) {
      settings.put(namesAndValues[i], namesAndValues[i + 1]);
    }
    return new MysqlSettings(settings);
  }

  @ParameterizedTest
  @CsvSource({
    "read_only, ON, need the primary",
    "read_only, NO_LOCK, need the primary",
    "innodb_read_only, ON, need the primary",
    "max_allowed_packet, 1048576, SET GLOBAL max_allowed_packet = 16777216",
  })
  void refusesAServerThatCannotHoldElections(String name, String value, String why) {
    assertThat(MysqlStoreDialect.whyUnfit(with(name, value)))
        .hasValueSatisfying(reason -> assertThat(reason).contains(why));
  }

  @ParameterizedTest
  @CsvSource({
    "innodb_flush_log_at_trx_commit, 0, innodb_flush_log_at_trx_commit = 0",
    "innodb_flush_log_at_trx_commit, 2, innodb_flush_log_at_trx_commit = 2",
    "innodb_flush_log_at_trx_commit, 3, ''",
    "sync_binlog, 0, sync_binlog = 0",
  })
  void knowsWithWhichSettingsACrashTakesBackWhatWasAnswered(
      String name, String value, String lossy) {
    assertThat(MysqlStoreDialect.lossySettings(with(name, value))).isEqualTo(lossy);
  }

  @ParameterizedTest
  @CsvSource({
    "none, 0, false",
    "libgalera_smm.so, 0, false",
    "libgalera_smm.so, 1, false",
    "libgalera_smm.so, 2, true",
    "libgalera_smm.so, 10, true",
    "libgalera_smm.so, '', true",
  })
  void judgesAReplicationProviderByTheSizeOfItsCluster(
      String provider, String size, boolean rejected) {
    MysqlSettings settings = with("wsrep_provider", provider, "wsrep_cluster_size", size);
    assertThat(settings.isMultiPrimary()).isEqualTo(rejected);
  }

  @ParameterizedTest
  @CsvSource({"wsrep_on, ON", "group_replication_single_primary_mode, OFF"})
  void rejectsOneOfSeveralPrimaries(String name, String value) {
    assertThatThrownBy(with(name, value)::requireSinglePrimary)
        .hasMessageContainingAll("Galera", "multi-primary");
  }

  @Test
  void letsAGroupBeCheckedAgainBecauseItCanChangeItsMode() {
    assertThat(with().canJoinCluster()).isFalse();
    assertThat(with("group_replication_single_primary_mode", "ON").canJoinCluster()).isTrue();
  }

  @Test
  void takesAServerAsItIsInstalled() {
    assertThat(MysqlStoreDialect.whyUnfit(with())).isEmpty();
    assertThat(MysqlStoreDialect.lossySettings(with())).isEmpty();
    MysqlSettings unlogged = with("sync_binlog", "0", "log_bin", "OFF");
    assertThat(MysqlStoreDialect.lossySettings(unlogged)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "jdbc:mysql:///db?cloudSqlInstance=p:r:i&socketFactory=a.SocketFactory | true",
        "jdbc:mysql://address=(host=h)(port=1)(autoReconnect=false)/db | true",
        "jdbc:mariadb://address=(localSocket=/run/my.sock)/db | true",
        "jdbc:mysql://(host=h,port=1)/db | true",
        "jdbc:mariadb:sequential://anna:a,(b@[::1]:2/db | true",
        "jdbc:mysql://h/db?queryInterceptors=a.B,c.D&allowLoadLocalInfile=true | true",
        "jdbc:mysql://h/db?connectionCollation=utf8_general_ci&characterEncoding=UTF-8 | true",
        "jdbc:mysql://h:1 | false",
        "jdbc:mysql://h/?connectionCollation=utf8mb3_bin | false",
      })
  void acceptsAPoolWithOneServer(String url, boolean namesDatabase) {
    assertThat(MysqlUrl.requireForPool(url, "pool")).isEqualTo(namesDatabase);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "jdbc:mysql://h,i/db | several servers",
        "jdbc:mysql://address=(host=h),address=(host=i)/db | several servers",
        "jdbc:mysql://anna:x@[h,i]/db | several servers",
        "jdbc:mysql:loadbalance://h/db | multi-host mode",
        "jdbc:mysql:///db?autoReconnect=true | may repeat",
        "jdbc:mysql://address=(host=h)(autoReconnect=true)/db | may repeat",
        "jdbc:mysql://(host=h, autoReconnect = true)/db | may repeat",
        "jdbc:mysql://address=(host=h)(auto%52econnect=true)/db | percent-encoded",
        "jdbc:mysql://address=(host=h)(characterEncoding=latin1)/db | would corrupt",
        "jdbc:mysql://h/db?connectionCollation=latin1_bin | would corrupt",
      })
  void rejectsAPoolThatCouldRepeatOrCorruptAWrite(String url, String why) {
    assertThatThrownBy(() -> MysqlUrl.requireForPool(url, "pool")).hasMessageContaining(why);
  }

  @Test
  void givesTheDriverOneServerAtATime() {
    assertThat(JdbcHosts.split("jdbc:mariadb:sequential://anna:x@a:1,b,[::1]:2/db?user=anna"))
        .containsExactly(
            "jdbc:mariadb://anna:x@a:1/db?user=anna",
            "jdbc:mariadb://anna:x@b/db?user=anna",
            "jdbc:mariadb://anna:x@[::1]:2/db?user=anna");
  }

  @Test
  void takesMariadbsDriverForMysqlWhereItIsTheOnlyOne() {
    String url = "jdbc:mysql://h/db";
    String other = "jdbc:mariadb://h/db";
    assertThat(MysqlUrl.forDriver(url, List.of(other)::contains)).isEqualTo(other);
    assertThat(MysqlUrl.forDriver(url, List.of(url, other)::contains)).isEqualTo(url);
    assertThat(MysqlUrl.forDriver(url, List.of()::contains)).isEqualTo(url);
  }

  @Test
  void triesASilentHostLast() {
    assertThat(JdbcHosts.failed("jdbc:mysql://dead/db", System.nanoTime() - 1_000_000_000L))
        .isTrue();
    assertThat(JdbcHosts.split("jdbc:mysql://dead,live/db?user=a"))
        .containsExactly("jdbc:mysql://live/db?user=a", "jdbc:mysql://dead/db?user=a");
  }
}
