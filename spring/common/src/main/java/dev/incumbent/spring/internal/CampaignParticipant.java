package dev.incumbent.spring.internal;

import dev.incumbent.spring.CampaignSwitch;
import java.util.concurrent.CompletableFuture;

/**
 * One kind of work that the {@link CampaignSwitch} turns on and off. It reads {@link
 * CampaignSwitch#isOn} when it starts, and ignores calls until then.
 */
public interface CampaignParticipant {
  void switchOn();

  /** Completes when running work has ended. */
  CompletableFuture<Void> switchOff();
}
