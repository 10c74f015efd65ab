package dev.incumbent.examples.quarkus;

import dev.incumbent.error.IncumbentException;
import dev.incumbent.quarkus.ClusterLock;
import dev.incumbent.quarkus.LockKey;
import jakarta.transaction.Transactional;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.core.Response;
import org.jboss.resteasy.reactive.server.ServerExceptionMapper;

/** Pays an order at most once, whichever replicas get the requests. */
@Path("/orders")
public class Orders {
  @POST
  @Path("/{id}/payment")
  @ClusterLock(name = "orders", wide = true, waitFor = "5s")
  @Transactional
  public String pay(@LockKey @PathParam("id") long id) {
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
