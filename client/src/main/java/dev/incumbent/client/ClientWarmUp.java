package dev.incumbent.client;

import dev.incumbent.core.codec.WireFormat;
import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.core.protocol.SessionEvent;
import dev.incumbent.core.session.ClientAction;
import dev.incumbent.core.session.ClientEvent;
import dev.incumbent.core.session.ClientSettings;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Revocation;
import dev.incumbent.fencing.Fence;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.time.RandomSource;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Prepares a process for takeover while its candidates wait. It first {@linkplain LeadRehearsal
 * simulates a leadership} in the process, and then warms up each fence. This also detects a fence
 * that cannot be claimed before it is needed.
 *
 * <p>A fence is checked at most once per 5 s, however many candidates wait with it. The others get
 * the cached result.
 *
 * <p>Threading: any thread may call {@link #later}, which does not block.
 */
final class ClientWarmUp {
  private static final Logger LOG = System.getLogger("dev.incumbent.client");

  /** Who is granted the election at once claims for real, and is not to be disturbed. */
  private static final long DELAY_MILLIS = 500;

  /** How long the result of a check is reused, and the delay before a failed one is repeated. */
  private static final long AGAIN_MILLIS = 5_000;

  /** Code is loaded once a process, whatever clients it has. */
  private static final AtomicBoolean LED = new AtomicBoolean();

  private final ScheduledExecutorService timer =
      Daemon.timer(task -> Daemon.thread("incumbent-rehearsal-timer", task));

  /** The result of checking a fence: why it cannot be claimed, or empty if it can. */
  private record Check(long expiresNanos, Optional<String> failure) {}

  /** Oldest first. Only {@link #executor} uses it, and each check removes the expired ones. */
  private final Map<Fence, Check> checks = new LinkedHashMap<>();

  private final Clocks clocks;
  private final SerialExecutor executor;
  private final LeadObstacles obstacles;

  ClientWarmUp(TaskExecutor taskExecutor, LeadObstacles obstacles, Clocks clocks) {
    this.clocks = clocks;
    this.obstacles = obstacles;
    executor = new SerialExecutor(taskExecutor, "incumbent-rehearsal");
  }

  void later(CampaignConfig config, ClientCandidacy candidacy) {
    after(DELAY_MILLIS, config, candidacy);
  }

  private void after(long delayMillis, CampaignConfig config, ClientCandidacy candidacy) {
    Runnable rehearsal =
        () -> {
          if (candidacy.hasOnlyWaited()) {
            rehearse(config, candidacy);
          }
        };
    var unused =
        timer.schedule(() -> executor.execute(rehearsal), delayMillis, TimeUnit.MILLISECONDS);
  }

  private void rehearse(CampaignConfig config, ClientCandidacy candidacy) {
    if (LED.compareAndSet(false, true)) {
      LeadRehearsal.run();
    }
    long id = candidacy.resources().id();
    Optional<String> why = config.fences().stream().flatMap(it -> check(it).stream()).findFirst();
    if (why.isEmpty()) {
      obstacles.over(id);
    } else if (candidacy.hasOnlyWaited()) {
      obstacles.met(
          ClientAction.CannotLead.of(id, config.election(), config.candidate(), why.get()));
      after(AGAIN_MILLIS, config, candidacy);
    }
  }

  /** Returns why the fence cannot be claimed, according to a recent check or a new one. */
  Optional<String> check(Fence fence) {
    Iterator<Check> oldest = checks.values().iterator();
    while (oldest.hasNext() && oldest.next().expiresNanos() - clocks.nanos() <= 0) {
      oldest.remove();
    }
    Check check = checks.get(fence);
    if (check == null) {
      Optional<String> failure = rehearse(fence);
      // Counted from the end, so that a slow store is not checked more often.
      check = new Check(clocks.nanos() + TimeUnit.MILLISECONDS.toNanos(AGAIN_MILLIS), failure);
      checks.put(fence, check);
    }
    return check.failure();
  }

  /** Why it cannot be claimed; empty if it can. */
  private static Optional<String> rehearse(Fence fence) {
    try {
      fence.rehearse();
      return Optional.empty();
    } catch (InterruptedException e) {
      LOG.log(Level.DEBUG, "cannot warm up fence '" + fence.name() + "'", e);
      return Optional.empty();
    } catch (Throwable t) {
      return Optional.of("fence '" + fence.name() + "': " + t.getMessage());
    }
  }

  /**
   * Lets a client of its own lead and hand over within this process, again and again, so that a
   * real grant does not find code that has never run: to load it takes some 50 ms, in the middle of
   * a failover.
   *
   * <p>It is the transport of that client, and answers as a coordinator would that nobody else
   * uses: whoever campaigns is granted the election, and is asked to hand it over as soon as it
   * leads.
   *
   * <p>Threads: those of its client.
   */
  private static final class LeadRehearsal
      implements Transport, ClientMessage.Cases<List<ServerMessage>> {
    private static final int TIMES = 100;
    private static final long BOUND_SECONDS = 10;
    private static final String NAME = "rehearsal";

    private static final ClientSettings SETTINGS =
        new ClientSettings(
            LeaseTimings.defaults(),
            NAME,
            List.of(NAME),
            OptionalLong.empty(),
            OptionalLong.empty());

    private final Consumer<ClientEvent> tell;
    private long change;
    private long token;

    private LeadRehearsal(Consumer<ClientEvent> tell) {
      this.tell = tell;
    }

    /** Leads, and returns when all is over. */
    static void run() {
      RandomSource random = new SplittableRandom()::nextLong;
      try (SessionClient client =
          SessionClient.start(SETTINGS, Clocks.ofSystem(), random, LeadRehearsal::new)) {
        CampaignConfig campaign =
            CampaignConfig.of(new ElectionName(NAME), new CandidateName(NAME))
                .revocation(Revocation.ON_SUSPICION)
                .fencedBy(new CoordinatorStoreFence(client))
                .build();
        CountDownLatch led = new CountDownLatch(TIMES);
        client.campaign(
            campaign,
            leadership -> {
              led.countDown();
              leadership.stopSignal().await();
            });
        Uninterruptibles.quietly(
            () -> {
              var unused = led.await(BOUND_SECONDS, TimeUnit.SECONDS);
            });
      }
    }

    @Override
    public void connect(long connection, String address) {}

    /** Both ways as on a wire: what is sent is read from bytes. */
    @Override
    public void send(long connection, ClientMessage message) {
      ClientMessage read = WireFormat.decodeClientMessage(WireFormat.encode(message));
      for (ServerMessage answer : read.match(this)) {
        ServerMessage heard = WireFormat.decodeServerMessage(WireFormat.encode(answer));
        tell.accept(new ClientEvent.Received(connection, heard));
      }
    }

    @Override
    public void taken(long connection) {}

    @Override
    public void disconnect(long connection) {}

    @Override
    public List<ServerMessage> hello(ClientMessage.Hello message) {
      return List.of(
          new ServerMessage.Welcome(WireFormat.VERSION, NAME, NAME, List.of(NAME)),
          new ServerMessage.Leader(1, true, Optional.of(NAME)));
    }

    @Override
    public List<ServerMessage> attach(ClientMessage.Attach message) {
      return List.of();
    }

    @Override
    public List<ServerMessage> open(ClientMessage.Open message) {
      return List.of(
          new ServerMessage.Opened(message.session(), message.renewal(), message.ttlMillis(), 0));
    }

    @Override
    public List<ServerMessage> renew(ClientMessage.Renew message) {
      return List.of(new ServerMessage.Renewed(message.session(), message.renewal(), change));
    }

    @Override
    public List<ServerMessage> request(ClientMessage.Request message) {
      ServerMessage done =
          new ServerMessage.Response(
              message.session(), message.sequence(), new OperationResult.Done());
      Optional<SessionEvent> follows = follows(message);
      if (follows.isEmpty()) {
        return List.of(done);
      }
      change++;
      return List.of(done, new ServerMessage.Event(message.session(), change, follows.get()));
    }

    private Optional<SessionEvent> follows(ClientMessage.Request message) {
      if (message.operation() instanceof Operation.Campaign campaign) {
        token++;
        return Optional.of(
            new SessionEvent.Granted(
                campaign.election(),
                campaign.candidate(),
                new FencingToken(token),
                new GrantId(token, token),
                campaign.fences(),
                List.of()));
      }
      if (message.operation() instanceof Operation.ReportPromoted promoted) {
        Operation.Successor anybody =
            new Operation.Successor(message.session(), new CandidateName(NAME));
        return Optional.of(
            new SessionEvent.HandoverRequested(promoted.election(), promoted.token(), anybody));
      }
      return Optional.empty();
    }

    @Override
    public List<ServerMessage> close(ClientMessage.Close message) {
      return List.of(new ServerMessage.SessionGone(message.session()));
    }

    @Override
    public List<ServerMessage> read(ClientMessage.Read message) {
      return List.of();
    }

    @Override
    public List<ServerMessage> observe(ClientMessage.Observe message) {
      return List.of();
    }

    @Override
    public List<ServerMessage> unobserve(ClientMessage.Unobserve message) {
      return List.of();
    }
  }
}
