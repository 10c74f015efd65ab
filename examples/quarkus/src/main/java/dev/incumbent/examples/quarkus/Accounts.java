package dev.incumbent.examples.quarkus;

import dev.incumbent.Incumbent;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.locks.Locks;
import io.quarkus.narayana.jta.QuarkusTransaction;
import jakarta.persistence.EntityManager;
import jakarta.transaction.Status;
import jakarta.transaction.Transactional;
import jakarta.ws.rs.NotFoundException;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import java.time.Duration;

/** Reads under a lock but outside a transaction, unlike {@link Orders}. */
@Path("/accounts")
public class Accounts {
  private final Locks locks;
  private final EntityManager entities;

  Accounts(Incumbent incumbent, FencedDataSource database, EntityManager entities) {
    this.entities = entities;
    this.locks =
        Locks.builder(incumbent, "accounts")
            .wide()
            .fencedBy(database.fence())
            .transactionCheck(() -> QuarkusTransaction.getStatus() != Status.STATUS_NO_TRANSACTION)
            .build();
  }

  /** Returns the new balance. */
  @POST
  @Path("/{id}/deposits/{amount}")
  public long deposit(@PathParam("id") long id, @PathParam("amount") long amount)
      throws InterruptedException {
    if (entities.find(Account.class, id) == null) {
      throw new NotFoundException();
    }
    return locks.call(
        id,
        Duration.ofMinutes(1),
        lock -> {
          // The request's session still has the account as it was before the lock.
          entities.clear();
          long balance = entities.find(Account.class, id).balance + amount;
          save(id, balance);
          return balance;
        });
  }

  @Transactional
  void save(long id, long balance) {
    entities.find(Account.class, id).balance = balance;
  }
}
