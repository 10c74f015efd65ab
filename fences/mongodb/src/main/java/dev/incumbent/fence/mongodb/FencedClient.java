package dev.incumbent.fence.mongodb;

import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoCluster;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoCursor;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.MongoIterable;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.internal.lineage.FenceOptOut;
import dev.incumbent.election.internal.lineage.LeadershipFrame;
import dev.incumbent.election.internal.lineage.Lineage;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fencing.TokenSpace;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.codecs.configuration.CodecRegistry;
import org.bson.conversions.Bson;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link MongoFence#client} for the client, and for each database and collection that it
 * returns. An operation joins a transaction through its overload with a session. A method that a
 * later driver adds counts as a write that cannot join, unless its name matches a pattern below.
 */
final class FencedClient implements InvocationHandler {
  /** These change no data, and either send nothing or are not allowed in a transaction. */
  private static final Pattern PASSES =
      Pattern.compile(
          "(get|with|list)[A-Z].*|watch|estimatedDocumentCount|startSession|close|appendMetadata");

  private static final Set<String> READS = Set.of("find", "countDocuments", "distinct");
  private static final Pattern WRITES =
      Pattern.compile("(insert|update|replace|delete)(One|Many)|findOneAnd.*|bulkWrite");
  private static final Pattern STATUS_COMMANDS =
      Pattern.compile(
          "(?i)ping|hello|isMaster|buildInfo|list.*|.*Stats|.*Status|count|explain|getParameter|currentOp|dbHash");
  private static final Set<String> READ_COMMANDS = Set.of("find", "distinct", "getMore");
  private static final Set<Class<?>> WRAPPED =
      Set.of(MongoCluster.class, MongoDatabase.class, MongoCollection.class);

  /** By the driver's client, the elections that have claimed any of its fences in this process. */
  private static final Map<MongoClient, Set<TokenSpace>> CLAIMED =
      Collections.synchronizedMap(new WeakHashMap<>());

  private enum Effect {
    NONE,
    READ,
    WRITE,
    WRITE_OUTSIDE_TRANSACTIONS
  }

  private final MongoClient client;
  private final Object target;

  /** The transaction that the target has joined, if the target is a query or a cursor. */
  private final @Nullable MongoTransaction<?> joined;

  private FencedClient(MongoClient client, Object target, @Nullable MongoTransaction<?> joined) {
    this.client = client;
    this.target = target;
    this.joined = joined;
  }

  static MongoClient wrap(MongoClient client) {
    return (MongoClient) new FencedClient(client, client, null).as(MongoClient.class);
  }

  static void noteClaim(MongoClient client, TokenSpace space) {
    CLAIMED.computeIfAbsent(client, _ -> ConcurrentHashMap.newKeySet()).add(space);
  }

  /** Returns the driver's own client, which a fence needs for its documents. */
  static MongoClient unwrap(MongoClient client) {
    return Proxy.isProxyClass(client.getClass())
            && Proxy.getInvocationHandler(client) instanceof FencedClient fenced
        ? fenced.client
        : client;
  }

  private Object as(Class<?> type) {
    return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, this);
  }

  @Override
  @SuppressWarnings("ReferenceEquality")
  public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] given)
      throws Throwable {
    Object[] arguments = given == null ? new Object[0] : given;
    if (method.getDeclaringClass() == Object.class) {
      return method.getName().equals("equals")
          ? proxy == arguments[0]
          : call(method, arguments, null);
    }
    MongoTransaction<?> open = MongoTransaction.findOpen(client).orElse(null);
    if (joined != null) {
      // The session may now serve another thread's transaction.
      if (joined != open && !method.getName().equals("close")) {
        throw new IllegalStateException(
            "this query belongs to a fenced transaction that has ended, or is another thread's."
                + " Read its results inside the transaction");
      }
      return call(method, arguments, joined);
    }
    if (PASSES.matcher(method.getName()).matches()) {
      return call(method, arguments, null);
    }
    if (open != null) {
      return callInside(open, method, arguments);
    }
    if (method.getName().startsWith("createIndex")) {
      // It changes no document. Spring Data sends it once, and would not repeat a rejected one.
      return call(method, arguments, null);
    }
    Lineage tasks = Lineage.ofWrite();
    boolean isLeader = LeadershipFrame.innermost() != null;
    if ((isLeader || !tasks.isEmpty()) && isUnfencedWrite(effect(method, arguments))) {
      tasks.noteStatement(() -> false);
      tasks.leaderships().forEach(Lineage::requireValid);
      if (isLeader || tasks.leaderships().stream().anyMatch(this::needsTransaction)) {
        reject(method, arguments, "it is a leader's write outside a fenced transaction");
      }
    }
    return call(method, arguments, null);
  }

  /** A guess may be an unrelated request's, and another election's token is of no use here. */
  private boolean needsTransaction(Leadership remembered) {
    return CLAIMED.getOrDefault(client, Set.of()).contains(remembered.space())
        && !Lineage.isGuess(remembered)
        && !Lineage.isExempt(remembered)
        && !Lineage.tasks(remembered).isDetached();
  }

  private @Nullable Object callInside(MongoTransaction<?> open, Method method, Object[] arguments)
      throws Throwable {
    Effect effect = effect(method, arguments);
    if (effect == Effect.READ || effect == Effect.WRITE) {
      if (findSession(arguments).isEmpty()) {
        Class<?>[] types =
            Stream.concat(Stream.of(ClientSession.class), Stream.of(method.getParameterTypes()))
                .toArray(Class<?>[]::new);
        return call(
            method.getDeclaringClass().getMethod(method.getName(), types),
            Stream.concat(Stream.of(open.session()), Arrays.stream(arguments)).toArray(),
            open);
      }
      if (open.session().equals(arguments[0])) {
        return call(method, arguments, open);
      }
    }
    if (isUnfencedWrite(effect)) {
      reject(method, arguments, "it cannot join the fenced transaction");
    }
    return call(method, arguments, null);
  }

  private static boolean isUnfencedWrite(Effect effect) {
    return effect != Effect.NONE && effect != Effect.READ && !FenceOptOut.coversThread();
  }

  private static Optional<Object> findSession(Object[] arguments) {
    return Arrays.stream(arguments).limit(1).filter(ClientSession.class::isInstance).findFirst();
  }

  private Effect effect(Method method, Object[] arguments) {
    String name = method.getName();
    int first = findSession(arguments).isEmpty() ? 0 : 1;
    if (name.equals("aggregate")) {
      return arguments[first] instanceof List<?> stages
              && !stages.isEmpty()
              && firstKey(stages.getLast()).matches("\\$(out|merge)")
          ? Effect.WRITE_OUTSIDE_TRANSACTIONS
          : Effect.READ;
    }
    if (name.equals("runCommand")) {
      // The server rejects a command that is not allowed in a transaction.
      String command = firstKey(arguments[first]);
      if (STATUS_COMMANDS.matcher(command).matches()) {
        return Effect.NONE;
      }
      return READ_COMMANDS.contains(command) ? Effect.READ : Effect.WRITE;
    }
    if (READS.contains(name)) {
      return Effect.READ;
    }
    return WRITES.matcher(name).matches() ? Effect.WRITE : Effect.WRITE_OUTSIDE_TRANSACTIONS;
  }

  private String firstKey(Object document) {
    CodecRegistry codecs =
        target instanceof MongoCollection<?> collection
            ? collection.getCodecRegistry()
            : ((MongoDatabase) target).getCodecRegistry();
    return ((Bson) document)
        .toBsonDocument(BsonDocument.class, codecs).keySet().stream().findFirst().orElse("");
  }

  private void reject(Method method, Object[] arguments, String why) {
    String remedy;
    if (effect(method, arguments) != Effect.WRITE) {
      remedy = "MongoDB cannot fence it, so run it at startup";
    } else if (findSession(arguments).isPresent()) {
      remedy = "Replace its own session or @Transactional with MongoFence.transaction";
    } else if (MongoTransaction.isAnyOpen()) {
      remedy = "The open transaction is another client's: create its fence on this client";
    } else if (LeadershipFrame.innermost() == null) {
      remedy = "Pass the leadership to this task, and call MongoFence.transaction in it";
    } else {
      remedy =
          "Call it inside MongoFence.transaction of its election's own fence, on the same thread";
    }
    String what = target instanceof MongoCollection<?> it ? " on " + it.getNamespace() : "";
    String message =
        "%s%s was not sent, because %s. %s, or opt out with MongoFence.withoutFence"
            .formatted(method.getName(), what, why, remedy);
    throw Failure.of(FailureCode.REJECTED, message).toException();
  }

  private @Nullable Object call(
      Method method, Object[] arguments, @Nullable MongoTransaction<?> within) throws Throwable {
    Object result;
    try {
      result = method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      throw e.getTargetException();
    }
    Class<?> type = result instanceof MongoCursor ? MongoCursor.class : method.getReturnType();
    boolean isLazy = type == MongoCursor.class || MongoIterable.class.isAssignableFrom(type);
    if (result == null || !(within == null ? WRAPPED.contains(type) : isLazy)) {
      return result;
    }
    Object fenced = new FencedClient(client, result, within).as(type);
    return isLazy ? fenced : Forwarders.of(type, fenced);
  }
}
