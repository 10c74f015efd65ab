package dev.incumbent.examples.quarkus;

import dev.incumbent.Incumbent;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.locks.Locks;
import io.quarkus.narayana.jta.QuarkusTransaction;
import jakarta.transaction.Status;
import jakarta.transaction.Transactional;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.core.Response;
import java.time.Duration;
import org.jboss.resteasy.reactive.server.ServerExceptionMapper;

/** Pays an order at most once, whichever replicas get the requests. */
@Path("/orders")
public class Orders {
  private final Locks locks;

  Orders(Incumbent incumbent, FencedDataSource database) {
    locks =
        Locks.builder(incumbent, "orders")
            .wide()
            .fencedBy(database.fence())
            // The fence cannot see a JTA transaction that has no connection yet.
            .transactionCheck(() -> QuarkusTransaction.getStatus() != Status.STATUS_NO_TRANSACTION)
            .build();
  }

  /** Not transactional: the transaction must commit while the lock is held. */
  @POST
  @Path("/{id}/payment")
  public String pay(@PathParam("id") long id) throws InterruptedException {
    return locks.call(id, Duration.ofSeconds(5), lock -> payOnce(id));
  }

  @Transactional
  String payOnce(long id) {
    if (Payment.count("orderId", id) > 0) {
      return "already paid";
    }
    Payment payment = new Payment();
    payment.orderId = id;
    payment.persist();
    return "paid";
  }

  /** A commit that fails is a 500 instead. The client can safely repeat a payment after both. */
  @ServerExceptionMapper
  Response retryLater(IncumbentException e) {
    return Response.status(Response.Status.SERVICE_UNAVAILABLE).entity(e.code().name()).build();
  }
}
