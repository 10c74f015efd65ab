package dev.incumbent.spring;

import dev.incumbent.spi.Secrets;
import dev.incumbent.spring.internal.locks.LockCounts;
import java.util.HashMap;
import java.util.Map;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

/**
 * The actuator endpoint {@code incumbent}, for the {@link CampaignSwitch}. It is read-only unless
 * {@code management.endpoint.incumbent.access} is {@code unrestricted}.
 */
@Endpoint(id = "incumbent", defaultAccess = Access.READ_ONLY)
class IncumbentEndpoint {
  private final CampaignSwitch campaignSwitch;
  private final LockCounts locks;

  IncumbentEndpoint(CampaignSwitch campaignSwitch, LockCounts locks) {
    this.locks = locks;
    this.campaignSwitch = campaignSwitch;
  }

  /** The setting, whether work is still draining, and the use of locks. */
  @ReadOperation
  public Map<String, Object> status() {
    String state = campaignSwitch.state();
    Map<String, Object> status =
        new HashMap<>(Map.of("campaign", state.equals("on"), "state", state));
    locks.addTo(status);
    return status;
  }

  /** Switches without waiting. A failure has its reason in the body, where Spring Boot has none. */
  @WriteOperation
  public WebEndpointResponse<Map<String, Object>> set(boolean campaign) {
    try {
      if (campaign) {
        campaignSwitch.switchOn();
      } else {
        var _ = campaignSwitch.switchOff();
      }
      return new WebEndpointResponse<>(status());
    } catch (RuntimeException e) {
      Map<String, Object> failure = new HashMap<>(status());
      failure.put("reason", Secrets.mask(String.valueOf(e.getMessage())));
      return new WebEndpointResponse<>(failure, WebEndpointResponse.STATUS_SERVICE_UNAVAILABLE);
    }
  }
}
