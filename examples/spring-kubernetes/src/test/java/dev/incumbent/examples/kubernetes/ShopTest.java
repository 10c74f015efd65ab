package dev.incumbent.examples.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.spring.CampaignSwitch;
import dev.incumbent.spring.NotLeadingException;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

/** The application's tests need no cluster. */
@SpringBootTest(properties = {"incumbent.coordinator=mem:${random.uuid}", "incumbent.fenced=false"})
class ShopTest {
  @Test
  void importsOnlyWhileItLeads(
      @Autowired ImportController controller, @Autowired CampaignSwitch campaign) {
    assertThat(controller.importNow()).isEqualTo("imported\n");

    campaign.switchOff().toCompletableFuture().join();

    assertThatThrownBy(controller::importNow).isInstanceOf(NotLeadingException.class);
  }
}
