package shop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.Incumbent;
import dev.incumbent.election.WorkProblem;
import dev.incumbent.quarkus.LeaderOnly;
import io.quarkus.test.QuarkusExtensionTest;
import io.quarkus.test.common.http.TestHTTPResource;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.control.ActivateRequestContext;
import jakarta.enterprise.event.Event;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import java.net.HttpURLConnection;
import java.net.URI;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A replica that does not lead answers no request with a success after it has dropped its work. */
public class StandbyRequestTest {
  @RegisterExtension
  static final QuarkusExtensionTest APPLICATION =
      new QuarkusExtensionTest()
          .withEmptyApplication()
          .overrideConfigKey("quarkus.http.test-port", "0")
          .overrideConfigKey("incumbent.coordinator", "mem:shop")
          .overrideConfigKey("incumbent.campaign", "false");

  @TestHTTPResource URI root;
  @Inject Prices prices;
  @Inject Incumbent incumbent;

  private int status(String path) throws Exception {
    var connection = (HttpURLConnection) root.resolve("/prices/" + path).toURL().openConnection();
    try {
      return connection.getResponseCode();
    } finally {
      connection.disconnect();
    }
  }

  @Test
  void l6_failsARequestWhoseCallItWouldSkip() throws Exception {
    assertThat(status("handler")).isEqualTo(500);
    assertThat(status("service")).isEqualTo(500);
    assertThat(status("broadcast")).isEqualTo(204);
  }

  @Test
  void skipsACallInARequestScopeWithoutARequest() {
    prices.storeInScope();
  }

  @Test
  void l6_reportsTheDroppedEventOfARequest() throws Exception {
    assertThat(status("event")).isEqualTo(204);

    assertThat(incumbent.coordinator().problems())
        .extracting(WorkProblem::cause)
        .singleElement()
        .asString()
        .contains("Prices.on() did not run for a request");
  }

  public record Changed() {}

  @Path("/prices")
  public static class Imports {
    @Inject Prices prices;
    @Inject Event<Changed> changes;

    @GET
    @Path("handler")
    @LeaderOnly("prices")
    public void handler() {}

    @GET
    @Path("service")
    public void service() {
      prices.store();
    }

    @GET
    @Path("broadcast")
    @LeaderOnly(value = "prices", broadcast = true)
    public void broadcast() {}

    @GET
    @Path("event")
    public void event() {
      changes.fire(new Changed());
    }
  }

  @ApplicationScoped
  public static class Prices {
    @LeaderOnly("prices")
    void store() {}

    @ActivateRequestContext
    void storeInScope() {
      store();
    }

    @LeaderOnly("prices")
    void on(@Observes Changed event) {}
  }
}
