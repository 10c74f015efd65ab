package shop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.quarkus.LeaderOnly;
import io.quarkus.test.QuarkusExtensionTest;
import io.smallrye.mutiny.Uni;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

public class AsynchronousMethodTest {
  @RegisterExtension
  static final QuarkusExtensionTest APPLICATION =
      new QuarkusExtensionTest()
          .withEmptyApplication()
          .assertException(it ->
              assertThat(it)
                  .hasStackTraceContaining("@LeaderOnly on Work.lead(): Its work can continue"));

  @Inject Work work;

  @Test
  void failsTheStart() {}

  @ApplicationScoped
  public static class Work {
    @LeaderOnly("relay")
    Uni<Void> lead() {
      return Uni.createFrom().voidItem();
    }
  }
}
