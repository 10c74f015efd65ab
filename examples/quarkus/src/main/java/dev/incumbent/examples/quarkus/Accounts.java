package dev.incumbent.examples.quarkus;

import dev.incumbent.quarkus.ClusterLock;
import dev.incumbent.quarkus.LockKey;
import jakarta.persistence.EntityManager;
import jakarta.transaction.Transactional;
import jakarta.ws.rs.NotFoundException;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;

/** Reads an account before its lock, unlike {@link Orders}. */
@Path("/accounts")
public class Accounts {
  private final EntityManager entities;

  Accounts(EntityManager entities) {
    this.entities = entities;
  }

  /** Returns the new balance. */
  @POST
  @Path("/{id}/deposits/{amount}")
  public long deposit(@PathParam("id") long id, @PathParam("amount") long amount) {
    if (entities.find(Account.class, id) == null) {
      throw new NotFoundException();
    }
    return add(id, amount);
  }

  /** The transaction has a new session, so it reads what the previous holder has committed. */
  @ClusterLock(name = "accounts", wide = true, waitFor = "1m")
  @Transactional
  long add(@LockKey long id, long amount) {
    Account account = entities.find(Account.class, id);
    account.balance += amount;
    return account.balance;
  }
}
