package dev.incumbent.examples.micronaut;

import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.jobs.Jobs;
import io.micronaut.scheduling.annotation.Scheduled;
import jakarta.inject.Singleton;

/** A scheduled method that runs only on the leader, and whose writes are fenced. */
@Singleton
class Reminders {
  private final Candidacy candidacy;
  private final Reminder.Repository reminders;

  Reminders(Incumbent incumbent, Jobs jobs, Reminder.Repository reminders) {
    this.reminders = reminders;
    LeadOptions fenced = LeadOptions.defaults().fencedBy(jobs.dataSource().fence());
    candidacy = incumbent.lead("reminders", fenced, leadership -> leadership.stopSignal().await());
  }

  @Scheduled(fixedDelay = "1s")
  void remind() throws Exception {
    Leadership leadership = candidacy.findLeadership().orElse(null);
    if (leadership == null) {
      return;
    }
    try {
      // Only what runs inside call is fenced, so start transactions there.
      leadership.call(() -> reminders.save(new Reminder(null, leadership.token().value())));
    } catch (LeadershipLostException e) {
      // The next leader continues.
    }
  }
}
