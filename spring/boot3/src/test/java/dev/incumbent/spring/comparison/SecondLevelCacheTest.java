package dev.incumbent.spring.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.spring.comparison.Entities.Purchase;
import dev.incumbent.spring.comparison.Shop.Mode;
import dev.incumbent.testing.PostgresServer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.hibernate.SessionFactory;
import org.hibernate.boot.spi.SessionFactoryOptions;
import org.hibernate.cache.cfg.spi.DomainDataRegionBuildingContext;
import org.hibernate.cache.cfg.spi.DomainDataRegionConfig;
import org.hibernate.cache.spi.support.DomainDataStorageAccess;
import org.hibernate.cache.spi.support.RegionFactoryTemplate;
import org.hibernate.cache.spi.support.StorageAccess;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.jpa.HibernateHints;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** T-1 with Hibernate's caches. Plain SQL stands for the previous holder on another replica. */
@Tag("spring")
@Timeout(600)
@Isolated
class SecondLevelCacheTest {
  private static final String HIBERNATE = "spring.jpa.properties.hibernate.";
  private static PostgresServer server;

  @BeforeAll
  static void startServer() throws Exception {
    server = PostgresServer.begin(List.of("fsync=off"));
  }

  @AfterAll
  static void stopServer() throws Exception {
    server.stop();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void t1_aBodyReadsNoCacheAndItsWritesUpdateThem(boolean openInView) {
    try (Shop shop =
        new Shop(
            server.url(server.port()),
            List.of(),
            "spring.jpa.open-in-view=" + openInView,
            HIBERNATE + "cache.region.factory_class=" + MapRegions.class.getName(),
            HIBERNATE + "cache.use_query_cache=true")) {
      Scenarios steps = new Scenarios(shop);
      Supplier<String> read = () -> read(steps);
      for (Mode mode : List.of(Mode.LOCK, Mode.LEADER, Mode.JOB)) {
        List<Object> seen = new ArrayList<>();
        Runnable readOutside = () -> seen.add(read.get());
        Runnable clear = steps.em::clear;
        Scenario request =
            steps.run(
                "cached",
                steps.em.getEntityManagerFactory().unwrap(SessionFactory.class).getCache()
                    ::evictAllRegions,
                readOutside,
                () ->
                    shop.rows.execute(
                        "UPDATE purchase SET amount = 10; UPDATE purchase_items SET items = 'b'"),
                clear,
                readOutside,
                () -> seen.add(shop.call(Methods::bare, read::get)),
                // Rule 2 would lock the row first, and Hibernate then invalidates its cache entry.
                clear,
                () -> steps.body(() -> steps.order().add()),
                () -> shop.rows.execute("UPDATE purchase SET amount = 20"),
                clear,
                () -> seen.add(steps.order().amount));
        assertThat(shop.request(mode, 1, request.request).response()).isEmpty();
        // The second and the last come from the caches.
        assertThat(seen).containsExactly("0 0 [a]", "0 0 [a]", "10 10 [b]", 11);
      }
    }
  }

  /** Without a view, the query opens a session of its own. */
  private static String read(Scenarios steps) {
    Object queried =
        steps
            .em
            .createQuery("select amount from Purchase")
            .setHint(HibernateHints.HINT_CACHEABLE, true)
            .getSingleResult();
    Purchase order = steps.whole();
    return queried + " " + order.amount + " " + order.items();
  }

  /** Hibernate's own cache strategies, over maps. */
  @SuppressWarnings("serial")
  public static class MapRegions extends RegionFactoryTemplate {
    @Override
    protected DomainDataStorageAccess createDomainDataStorageAccess(
        DomainDataRegionConfig config, DomainDataRegionBuildingContext context) {
      return new MapStorage();
    }

    @Override
    protected StorageAccess createQueryResultsRegionStorageAccess(
        String region, SessionFactoryImplementor factory) {
      return new MapStorage();
    }

    @Override
    protected StorageAccess createTimestampsRegionStorageAccess(
        String region, SessionFactoryImplementor factory) {
      return new MapStorage();
    }

    @Override
    protected void prepareForUse(SessionFactoryOptions options, Map<String, Object> settings) {}

    @Override
    protected void releaseFromUse() {}
  }

  private static final class MapStorage implements DomainDataStorageAccess {
    private final Map<Object, Object> values = new ConcurrentHashMap<>();

    @Override
    public Object getFromCache(Object key, SharedSessionContractImplementor session) {
      return values.get(key);
    }

    @Override
    public void putIntoCache(Object key, Object value, SharedSessionContractImplementor session) {
      values.put(key, value);
    }

    @Override
    public boolean contains(Object key) {
      return values.containsKey(key);
    }

    @Override
    public void evictData() {
      values.clear();
    }

    @Override
    public void evictData(Object key) {
      values.remove(key);
    }

    @Override
    public void release() {}
  }
}
