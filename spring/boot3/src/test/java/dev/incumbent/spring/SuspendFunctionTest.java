package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.spring.internal.leader.LeaderOnlyDeclarations;
import kotlin.Metadata;
import kotlin.Unit;
import kotlin.coroutines.Continuation;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;

class SuspendFunctionTest {
  @Test
  void isRejectedWithTheAdviceToUseRunBlocking() throws Exception {
    var method = Relay.class.getDeclaredMethod("relay", Continuation.class);

    assertThatThrownBy(() -> LeaderOnlyDeclarations.of(method, new DefaultListableBeanFactory()))
        .hasMessageContainingAll("@LeaderOnly on Relay.relay()", "Remove 'suspend'", "runBlocking");
  }

  @Test
  void cannotHoldALock() throws Exception {
    var method = Relay.class.getDeclaredMethod("relay", Continuation.class);
    var locks = new ClusterLockInterceptor(new DefaultListableBeanFactory());

    assertThatThrownBy(() -> locks.register(method))
        .hasMessageContainingAll("@ClusterLock on Relay.relay()", "Remove 'suspend'");
  }

  /** What the Kotlin compiler generates for {@code suspend fun relay()}. */
  @Metadata
  static class Relay {
    @LeaderOnly("relay")
    @ClusterLock(name = "relay")
    public Object relay(Continuation<? super Unit> continuation) {
      return Unit.INSTANCE;
    }
  }
}
