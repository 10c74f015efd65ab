package dev.incumbent.coordinators.kubernetes;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.Status;
import io.fabric8.kubernetes.api.model.StatusBuilder;
import io.fabric8.kubernetes.client.server.mock.KubernetesCrudDispatcher;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.fabric8.mockwebserver.crud.AttributeSet;
import io.fabric8.mockwebserver.http.MockResponse;
import io.fabric8.mockwebserver.http.RecordedRequest;
import io.fabric8.mockwebserver.http.Response;
import io.fabric8.mockwebserver.http.WebSocket;
import io.fabric8.mockwebserver.http.WebSocketListener;
import io.fabric8.zjsonpatch.JsonPatchException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.NullUnmarked;

/**
 * What the mock API server has. Where the library's falls silent it answers as the real one does: a
 * patch whose test fails is a 422, and a client that goes away within a watch holds nobody up.
 */
@NullUnmarked // as what it extends
final class MockObjects extends KubernetesCrudDispatcher {
  private static final int INVALID = 422;

  /** What a watch is told that asks for something too old. */
  private static final String GONE =
      """
      {"type": "ERROR", "object": {"kind": "Status", "apiVersion": "v1", "metadata": {},
       "status": "Failure", "message": "too old resource version", "reason": "Expired", "code": 410}}
      """;

  private final Set<String> asked = new ConcurrentSkipListSet<>();
  private final Set<Watching> watches = ConcurrentHashMap.newKeySet();
  private final List<Long> watchedNanos = new CopyOnWriteArrayList<>();
  private volatile boolean refusesWatches;
  private volatile String accepted = "";
  private volatile boolean repeats;
  private volatile boolean silent;

  /** Each request so far, as its method and path. */
  Set<String> asked() {
    return asked;
  }

  /** When each watch began so far. */
  List<Long> watchedNanos() {
    return watchedNanos;
  }

  /** Each new watch hears an error, and nothing else, for as long as this holds. */
  void refuseWatches(boolean value) {
    refusesWatches = value;
  }

  /** From now on whoever authorizes himself otherwise is refused; empty: nobody is. */
  void accept(String authorization) {
    accepted = authorization;
  }

  /** As by a proxy that hears no answer: the next patch comes twice, and what comes next fails. */
  void repeatNextPatch() {
    repeats = true;
  }

  /** An object as it is stored. */
  String read(String path) {
    return findResource(getKey(path)).getValue();
  }

  /** Stores it as it is, behind the API's back: with the uid and resourceVersion that it names. */
  void put(String path, String object) {
    AttributeSet key = getKey(path);
    Map.Entry<AttributeSet, String> now = findResource(key);
    processEvent(path, key, now == null ? null : now.getKey(), null, object);
  }

  @Override
  public MockResponse dispatch(RecordedRequest request) {
    asked.add(request.getMethod() + " " + request.getPath());
    if (!accepted.isEmpty() && !accepted.equals(request.getHeader("Authorization"))) {
      return new MockResponse().setResponseCode(401);
    }
    if (silent) {
      silent = false;
      return new MockResponse().setResponseCode(500);
    }
    MockResponse answer = super.dispatch(request);
    if (answer.code() == 404) {
      Status status = new StatusBuilder().withCode(404).withReason("NotFound").build();
      return new MockResponse().setResponseCode(404).setBody(Serialization.asJson(status));
    }
    if (repeats && request.getMethod().toString().equals("PATCH")) {
      repeats = false;
      silent = true;
      return new MockResponse().setResponseCode(INVALID);
    }
    return answer;
  }

  @Override
  public MockResponse handlePatch(RecordedRequest request) {
    try {
      return super.handlePatch(request);
    } catch (JsonPatchException e) {
      String status =
          Serialization.asJson(
              new StatusBuilder().withCode(INVALID).withMessage(e.getMessage()).build());
      return new MockResponse().setResponseCode(INVALID).setBody(status);
    }
  }

  @Override
  public MockResponse handleWatch(String path) {
    watchedNanos.add(System.nanoTime());
    return new MockResponse().withWebSocketUpgrade(new Watching(getKey(path)));
  }

  @Override
  public void processEvent(
      String path,
      AttributeSet pathAttributes,
      AttributeSet before,
      GenericKubernetesResource resource,
      String next) {
    String old = before == null ? null : map.get(before);
    super.processEvent(path, pathAttributes, before, resource, next);
    Map.Entry<AttributeSet, String> now = findResource(pathAttributes);
    for (Watching watching : watches) {
      if (next != null && now != null) {
        watching.tell(old == null ? "ADDED" : "MODIFIED", now.getKey(), next);
      } else if (old != null) {
        watching.tell("DELETED", before, old);
      }
    }
  }

  /** Tells on the server's own thread, which does not wait for the client. */
  private final class Watching extends WebSocketListener {
    private final AttributeSet wanted;
    private volatile WebSocket socket;

    Watching(AttributeSet wanted) {
      this.wanted = wanted;
    }

    void tell(String type, AttributeSet key, String object) {
      if (key.matches(wanted)) {
        socket.send("{\"type\":\"" + type + "\",\"object\":" + object + "}");
      }
    }

    @Override
    public void onOpen(WebSocket opened, Response response) {
      socket = opened;
      if (refusesWatches) {
        opened.send(GONE);
        return;
      }
      watches.add(this);
      List.copyOf(map.entrySet()).forEach(it -> tell("ADDED", it.getKey(), it.getValue()));
    }

    @Override
    public void onClosing(WebSocket closed, int code, String reason) {
      watches.remove(this);
      closed.close(code, reason);
    }

    @Override
    public void onClosed(WebSocket closed, int code, String reason) {
      watches.remove(this);
    }

    @Override
    public void onFailure(WebSocket closed, Throwable error, Response response) {
      watches.remove(this);
    }
  }
}
