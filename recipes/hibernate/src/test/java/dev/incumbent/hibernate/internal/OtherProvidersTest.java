package dev.incumbent.hibernate.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.error.RejectedException;
import dev.incumbent.hibernate.internal.BodySessions.ViewTransactions;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.Persistence;
import java.util.List;
import org.hibernate.SessionFactory;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.event.spi.EventType;
import org.junit.jupiter.api.Test;

/** T-1 for a view that cannot be read again. */
class OtherProvidersTest {
  @Entity(name = "Note")
  public static class Note {
    @Id long id = 1;
  }

  @Test
  void t1_eclipseLinkSharesOnlyAnEmptyView() {
    try (EntityManagerFactory factory = Persistence.createEntityManagerFactory("eclipselink")) {
      sharesOnlyAnEmptyView(factory);
    }
  }

  @Test
  void t1_hibernateWithoutOurListenersSharesOnlyAnEmptyView() {
    try (EntityManagerFactory factory = Persistence.createEntityManagerFactory("hibernate")) {
      SessionListeners.registry((SessionFactoryImplementor) factory.unwrap(SessionFactory.class))
          .getEventListenerGroup(EventType.MERGE)
          .clearListeners();
      sharesOnlyAnEmptyView(factory);
    }
  }

  private static void sharesOnlyAnEmptyView(EntityManagerFactory factory) {
    try (EntityManager view = factory.createEntityManager()) {
      for (int call = 1; call <= 2; call++) {
        Note note = new Note();
        note.id = call;
        try (var sessions =
            new BodySessions(() -> List.of(view), ViewTransactions.NONE, false, null)) {
          view.getTransaction().begin();
          view.persist(note);
          view.getTransaction().commit();
          sessions.finish();
        }
        assertThat(view.contains(note)).isFalse();
      }

      Note loaded = view.find(Note.class, 1L);

      assertThatThrownBy(
              () -> new BodySessions(() -> List.of(view), ViewTransactions.NONE, false, null))
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining("EntityManager.clear()");
      assertThat(view.contains(loaded)).isTrue();
    }
  }
}
