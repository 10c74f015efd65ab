package dev.incumbent.spring.internal.datasource;

import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.internal.Misuses;
import dev.incumbent.spring.internal.FenceBeans;
import dev.incumbent.spring.internal.IncumbentProperties.CrashDetection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import org.springframework.core.env.Environment;

/** Prepares the fence of an application that declares its own {@link Incumbent} bean. */
public final class OwnIncumbentSetup {
  /** Empty also if the application has declared the fence, and so sets it up itself. */
  private final Optional<FencedDataSource> fenced;

  public OwnIncumbentSetup(ApplicationDatabase database, Environment environment)
      throws SQLException {
    fenced =
        database.wantsFence()
            ? database.findFence().filter(_ -> !(database.get() instanceof FencedDataSource))
            : Optional.empty();
    if (fenced.isPresent() && database.properties().createTables()) {
      ApplicationDatabase.createTable(fenced.get());
    }
    if (database.hasIncumbent()
        && database.properties().crashDetection(environment) == CrashDetection.REQUIRED) {
      String cause =
          "incumbent.detect-crashes is ignored, because the application declares its own Incumbent bean. Call detectCrashesIn(dataSource) on that bean, and remove the property.";
      database.beans().getBean(Misuses.class).warnOnce(cause);
    }
  }

  /** Options without the fence would have every write of their leader rejected. */
  public LeadOptions addFence(LeadOptions options) {
    return fenced
        .map(FencedDataSource::fence)
        .filter(fence -> options.fences().stream().noneMatch(it -> it.name().equals(fence.name())))
        .map(fence -> FenceBeans.addTo(options, List.of(fence)))
        .orElse(options);
  }
}
