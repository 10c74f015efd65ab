package dev.incumbent.coordinators.kubernetes;

import io.fabric8.kubernetes.api.model.Status;
import io.fabric8.kubernetes.api.model.StatusBuilder;
import io.fabric8.kubernetes.client.server.mock.KubernetesCrudDispatcher;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.fabric8.mockwebserver.crud.AttributeSet;
import io.fabric8.mockwebserver.http.MockResponse;
import io.fabric8.mockwebserver.http.RecordedRequest;
import io.fabric8.zjsonpatch.JsonPatchException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullUnmarked;

/**
 * What the mock API server has. Where the library's falls silent it answers as the real one does: a
 * patch whose test fails is a 422.
 */
@NullUnmarked // as what it extends
final class MockObjects extends KubernetesCrudDispatcher {
  private static final int INVALID = 422;

  /** What a watch is told that asks for something too old. */
  private static final String GONE =
      """
      {"type": "ERROR", "object": {"kind": "Status", "apiVersion": "v1", "metadata": {},\
       "status": "Failure", "message": "too old resource version", "reason": "Expired", "code": 410}}
      """;

  private final Set<String> asked = new ConcurrentSkipListSet<>();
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

  /** The mock cannot stream a response, so a watch ends after the current state. */
  @Override
  public MockResponse handleWatch(String path) {
    watchedNanos.add(System.nanoTime());
    AttributeSet wanted = getKey(path);
    String state =
        List.copyOf(map.entrySet()).stream()
            .filter(it -> it.getKey().matches(wanted))
            .map(it -> "{\"type\":\"ADDED\",\"object\":" + it.getValue() + "}\n")
            .collect(Collectors.joining());
    return new MockResponse().setResponseCode(200).setBody(refusesWatches ? GONE : state);
  }
}
