package dev.incumbent.micrometer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.locks.Locks;
import dev.incumbent.test.TestCoordinator;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Locks from Kotlin. It is in this module because that has the compiler. */
@Tag("client")
class KotlinLocksTest {
  private static final String PROGRAM =
      """
      import dev.incumbent.locks.*
      import kotlinx.coroutines.*

      val wait: java.time.Duration = java.time.Duration.ofMinutes(1)

      @JvmInline value class OrderId(private val value: Long)
      @JvmInline value class Parcel(val order: OrderId?)

      fun results(builder: Locks.Builder): List<Any?> {
        val locks = builder.build()
        locks.call(42L, wait) { }
        val token: Long = locks.callAll(listOf(1, 2), wait) { it.token().value() }
        return listOf(
          token > 0,
          builder.buildNamed().call(wait) { lock -> lock.election().value() },
          locks.call(42L, wait) { "x".toIntOrNull() } ?: "none",
          locks.call<Int, Exception>(42L, wait) { 7 })
      }

      fun elections(builder: Locks.Builder) = builder.build().let { locks ->
        listOf(
          locks.electionOf(42L),
          locks.call(OrderId(42), wait) { it.election() },
          locks.callAll(listOf(OrderId(42)), wait) { it.election() },
          locks.electionOf(Parcel(OrderId(42)))).distinct().size
      }

      fun payTwice(builder: Locks.Builder, dispatcher: kotlin.coroutines.CoroutineContext): List<String> {
        val locks = builder.build()
        val events = java.util.concurrent.CopyOnWriteArrayList<String>()
        fun pay() = locks.call(42L, wait) {
          runBlocking { if ("paid" !in events) { delay(100); events.add("paid") } }
        }
        runBlocking(dispatcher) {
          repeat(2) { launch { runCatching { pay() }.onFailure { events.add(it.message!!) } } }
        }
        return events
      }

      fun payOnOneThread(builder: Locks.Builder) = payTwice(builder, kotlin.coroutines.EmptyCoroutineContext)

      fun payOnTwoThreads(builder: Locks.Builder) = payTwice(builder, Dispatchers.IO)

      fun reenter(builder: Locks.Builder) = runBlocking {
        val (locks, named) = builder.build() to builder.buildNamed()
        locks.call(42L, wait) { named.call(wait) { locks.call(42L, wait) { "reentered" } } }
      }

      fun reenterAcrossALock(builder: Locks.Builder): String {
        val (locks, named) = builder.build() to builder.buildNamed()
        return locks.call(42L, wait) {
          runBlocking { named.call(wait) { runCatching { locks.call(42L, wait) { } }.toString() } }
        }
      }
      """;

  private static URLClassLoader loader;

  @BeforeAll
  static void compile(@TempDir Path directory) throws Exception {
    loader = KotlinSource.compile(PROGRAM, directory);
  }

  @AfterAll
  static void close() throws Exception {
    loader.close();
  }

  private static Object run(String function) throws Exception {
    try (TestCoordinator coordinator = TestCoordinator.start()) {
      return loader
          .loadClass("ProgramKt")
          .getMethod(function, Locks.Builder.class)
          .invoke(null, Locks.builder(coordinator.connect(), "orders"));
    }
  }

  @Test
  void aCallNeedsNoTypeArguments() throws Exception {
    assertThat(run("results")).isEqualTo(List.of(true, "orders", "none", 7));
  }

  @Test
  void k3_aValueClassIsTheKeyOfItsValue() throws Exception {
    assertThat(run("elections")).isEqualTo(1);
  }

  @Test
  void k4_rejectsASecondCoroutineOnTheHoldersThread() throws Exception {
    assertThat(run("payOnOneThread").toString()).containsOnlyOnce("paid").contains("coroutine");
    assertThat(run("reenterAcrossALock").toString()).contains("RejectedException", "coroutine");
  }

  @Test
  void k4_coroutinesOnTheirOwnThreadsWaitForEachOther() throws Exception {
    assertThat(run("payOnTwoThreads")).isEqualTo(List.of("paid"));
  }

  @Test
  void k4_aHolderThatIsACoroutineCanReenter() throws Exception {
    assertThat(run("reenter")).isEqualTo("reentered");
  }
}
