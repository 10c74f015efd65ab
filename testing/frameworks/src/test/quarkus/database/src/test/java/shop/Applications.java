package shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.quarkus.test.QuarkusExtensionTest;
import java.util.UUID;
import java.util.logging.LogRecord;
import java.util.stream.Collectors;
import org.jboss.shrinkwrap.api.asset.StringAsset;

/** Builds the tests' applications. */
final class Applications {
  private Applications() {}

  /** With a default data source of its own. */
  static QuarkusExtensionTest of(String properties, Class<?>... classes) {
    String common =
        """
        quarkus.datasource.db-kind=h2
        quarkus.datasource.jdbc.url=jdbc:h2:mem:%s;DB_CLOSE_DELAY=-1
        """
            .formatted(UUID.randomUUID());
    return new QuarkusExtensionTest()
        .withApplicationRoot(root ->
            root.addClass(Applications.class)
                .addClasses(classes)
                .addAsResource(new StringAsset(common + properties), "application.properties"));
  }

  static QuarkusExtensionTest failing(String message, String properties, Class<?>... classes) {
    return of(properties, classes)
        .assertException(it -> assertThat(it).hasStackTraceContaining(message));
  }

  static QuarkusExtensionTest logging(QuarkusExtensionTest application, String... messages) {
    return application
        .setLogRecordPredicate(it -> it.getLoggerName().startsWith("dev.incumbent"))
        .assertLogRecords(all ->
            assertThat(all.stream().map(LogRecord::getMessage).collect(Collectors.joining("\n")))
                .contains(messages));
  }
}
