package dev.incumbent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Elections;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.LeaderTask;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.OperatorAct;
import dev.incumbent.election.Revocation;
import dev.incumbent.election.internal.CoordinatorWiring;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.spi.ClientConfig;
import java.lang.reflect.Array;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Each argument of the API that is null is refused by the call itself, which says what it was. */
@Timeout(60)
final class NullsTest {
  private static final Map<Class<?>, Object> SAMPLES =
      Map.ofEntries(
          Map.entry(String.class, "mail"),
          Map.entry(int.class, 1),
          Map.entry(Duration.class, Duration.ofSeconds(1)),
          Map.entry(Instant.class, Instant.EPOCH),
          Map.entry(LocalTime.class, LocalTime.NOON),
          Map.entry(ZoneId.class, ZoneId.of("UTC")),
          Map.entry(Optional.class, Optional.empty()),
          Map.entry(Bytes.class, Bytes.EMPTY),
          Map.entry(List.class, List.of()),
          Map.entry(ElectionName.class, new ElectionName("mail")),
          Map.entry(CandidateName.class, new CandidateName("b")),
          Map.entry(FencingToken.class, new FencingToken(1)),
          Map.entry(Freshness.class, Freshness.STALE),
          Map.entry(Revocation.class, Revocation.AFTER_LEASE),
          Map.entry(OperatorAct.class, new OperatorAct.Resume()),
          Map.entry(LeadOptions.class, LeadOptions.defaults()),
          Map.entry(ClientConfig.class, ClientConfig.of("a")),
          Map.entry(
              CampaignConfig.class,
              CampaignConfig.of(new ElectionName("mail"), new CandidateName("a")).build()));

  @Test
  void areRefusedWhereTheyArePassed() throws Exception {
    try (Replicas replicas = new Replicas()) {
      Incumbent replica = replicas.add("a");
      Coordinator coordinator = replica.coordinator();
      CompletableFuture<Leadership> led = new CompletableFuture<>();
      LeaderTask work =
          leadership -> {
            led.complete(leadership);
            leadership.stopSignal().await();
          };
      Candidacy lasting = replica.lead("mail", work);
      Leadership leadership = led.get(30, TimeUnit.SECONDS);

      List<String> accepted = new ArrayList<>();
      check(accepted, Incumbent.class, replica);
      check(accepted, LeadOptions.class, LeadOptions.defaults());
      check(accepted, Coordinator.class, coordinator);
      check(accepted, CoordinatorWiring.class, CoordinatorWiring.of(coordinator));
      check(accepted, Elections.class, coordinator.elections());
      check(accepted, Candidacy.class, lasting);
      check(accepted, Candidacy.class, coordinator.campaign(campaign(), work));
      check(accepted, CampaignConfig.Builder.class, CampaignConfig.of(mail(), b()));
      check(accepted, ClientConfig.class, ClientConfig.of("a"));

      assertThat(accepted).isEmpty();
      leadership.requireValid();
    }
  }

  private static ElectionName mail() {
    return new ElectionName("mail");
  }

  private static CandidateName b() {
    return new CandidateName("b");
  }

  private static CampaignConfig campaign() {
    return CampaignConfig.of(mail(), b()).build();
  }

  /** Calls each method of the type once for each argument that can be null. */
  private static void check(List<String> accepted, Class<?> type, Object target)
      throws IllegalAccessException {
    for (Method method : type.getMethods()) {
      if (method.getDeclaringClass() == Object.class || method.getName().equals("equals")) {
        continue;
      }
      Class<?>[] types = method.getParameterTypes();
      for (int i = 0; i < types.length; i++) {
        if (!types[i].isPrimitive()) {
          Object[] arguments = new Object[types.length];
          for (int other = 0; other < types.length; other++) {
            arguments[other] = other == i ? null : sample(types[other]);
          }
          String call =
              type.getSimpleName() + "." + method.getName() + Arrays.toString(arguments) + ": ";
          accepted.add(call + outcome(method, target, arguments));
        }
      }
    }
    accepted.removeIf(it -> it.endsWith(": refused"));
  }

  private static String outcome(Method method, Object target, Object[] arguments)
      throws IllegalAccessException {
    try {
      method.invoke(Modifier.isStatic(method.getModifiers()) ? null : target, arguments);
      return "accepted";
    } catch (InvocationTargetException e) {
      String message = String.valueOf(e.getTargetException().getMessage());
      boolean isNamed = !message.equals("null") && !message.startsWith("Cannot ");
      return isNamed ? "refused" : String.valueOf(e.getTargetException());
    }
  }

  private static Object sample(Class<?> type) {
    Object known = SAMPLES.get(type);
    if (known != null) {
      return known;
    }
    if (type.isArray()) {
      return Array.newInstance(type.getComponentType(), 0);
    }
    if (!type.isInterface()) {
      throw new AssertionError("no sample of " + type);
    }
    return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (_, _, _) -> null);
  }
}
