package dev.incumbent.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.Incumbent;
import dev.incumbent.election.AsyncLeaderTask;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.OperatorAct;
import dev.incumbent.election.StopSignal.Cause;
import dev.incumbent.election.internal.CoordinatorWiring;
import dev.incumbent.testing.Await;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Locks on a coordinator that has its own type of leadership, as a tracing decorator does. */
class DecoratedCoordinatorTest extends LockFixture {
  private final Locks orders =
      orders(Incumbent.with(decorate(Coordinator.class, replica.coordinator())));

  @Test
  void signalsTheBodyWhenAnotherKeyOfItsCallIsRevoked() throws Exception {
    Holder holder = hold(orders, 1, 2);
    Leadership first = coordinator.awaitLeadership(orders.electionOf(2).value());
    assertThat(first.election()).isNotEqualTo(holder.lock().election());

    revoke(first);

    assertThat(Await.answer(holder.lock().stopSignal().asStage())).isEqualTo(Cause.CLOSING);
    assertThat(holder.finish()).isEqualTo("done");
  }

  @Test
  void passesOverARevokedBody() throws Exception {
    Leadership stuck = hold(orders, 1).lock();

    revoke(stuck);
    Call<Leadership> next = start(() -> orders.call(1, LONG, it -> it));
    Await.until(() -> view(stuck.election()).queue().size() == 1);
    endNow(stuck);

    assertThat(next.answer().token()).isGreaterThan(stuck.token());
  }

  @Test
  void localCallersWaitForABodyThatHasLostAnotherKey() throws Exception {
    Leadership last = hold(orders, 1, 2).lock();

    endNow(coordinator.awaitLeadership(orders.electionOf(2).value()));
    Await.answer(last.stopSignal().asStage());
    endNow(last);

    assertThatThrownBy(() -> orders.call(1, SHORT, LockFixture::neverRuns))
        .isInstanceOf(LockTimeoutException.class);
  }

  @Test
  void keepsTheWiring() {
    Coordinator decorated = decorate(Coordinator.class, replica.coordinator());

    assertThat(CoordinatorWiring.of(decorated).supportsWideLocks()).isTrue();
  }

  @Test
  void locksOnACoordinatorWithoutWiring() throws Exception {
    InvocationHandler independent =
        (proxy, method, arguments) ->
            switch (method.getName()) {
              case "unwrap" -> Optional.empty();
              case "equals" -> proxy == arguments[0];
              default -> method.invoke(replica.coordinator(), arguments);
            };
    Class<?>[] types = {Coordinator.class};
    var other = (Coordinator) Proxy.newProxyInstance(types[0].getClassLoader(), types, independent);
    Locks locks = orders(Incumbent.with(other));
    Locks rival = orders(coordinator.connect());
    Holder holder = hold(locks, 1);

    assertThatThrownBy(() -> rival.call(1, SHORT, LockFixture::neverRuns))
        .isInstanceOf(LockTimeoutException.class);
    assertThat(holder.finish()).isEqualTo("done");
  }

  private void revoke(Leadership lock) throws Exception {
    Await.answer(replica.coordinator().elections().revoke(lock.election(), lock.token()));
  }

  private void endNow(Leadership lock) throws Exception {
    OperatorAct dead = new OperatorAct.ConfirmDead(lock.token());
    Await.answer(replica.coordinator().elections().operate(lock.election(), dead));
  }

  private static <T> T decorate(Class<T> type, T target) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          if (method.getName().equals("equals")) {
            return proxy == arguments[0];
          }
          if (method.getName().equals("campaign") && arguments[1] instanceof AsyncLeaderTask task) {
            arguments[1] = (AsyncLeaderTask) it -> task.begin(decorate(Leadership.class, it));
          }
          return method.invoke(target, arguments);
        };
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }
}
