package dev.incumbent.coordinators.kubernetes;

import dev.incumbent.election.ElectionName;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.StoreDeniedException;
import dev.incumbent.error.StoreThrottledException;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.store.internal.ListedNames;
import io.fabric8.kubernetes.api.model.ListOptionsBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodList;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseBuilder;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseList;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.ResourceNotFoundException;
import io.fabric8.kubernetes.client.dsl.FilterWatchListDeletable;
import io.fabric8.kubernetes.client.dsl.NonNamespaceOperation;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.HttpResponse;
import io.fabric8.kubernetes.client.utils.URLUtils;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Calls to the API server, in one namespace: {@code get}, {@code list}, {@code watch}, {@code
 * create} and {@code patch} of Leases.
 */
final class LeaseApi {
  private static final PatchContext TESTED = PatchContext.of(PatchType.JSON);
  private static final long PAGE = 100;

  /** How long after its expected end a silent watch is aborted. */
  private static final Duration WATCH_GRACE = Duration.ofSeconds(5);

  private final ApiConnection connection;
  private final String namespace;

  private LeaseApi(ApiConnection connection, String namespace) {
    this.connection = connection;
    this.namespace = namespace;
  }

  static LeaseApi open(KubernetesAddress address, Duration callTimeout) {
    try {
      return new LeaseApi(new ApiConnection(address, callTimeout), address.namespace());
    } catch (KubernetesClientException e) {
      throw KubernetesAddress.refused(
          address.toString(),
          "its credentials or proxy settings cannot be used: " + ApiErrors.explain(e));
    }
  }

  private NonNamespaceOperation<Lease, LeaseList, Resource<Lease>> leases() {
    return connection.client().leases().inNamespace(namespace);
  }

  /** Selects the Leases that contain an election record. */
  private FilterWatchListDeletable<Lease, LeaseList, Resource<Lease>> labelled() {
    return leases().withLabel(LeaseFormat.LABEL, "true");
  }

  /**
   * Starts a watch of the Leases that contain a record, which the server ends after {@code time}.
   * The response has one JSON event per line.
   */
  HttpResponse<InputStream> watch(Duration time) throws ExecutionException, InterruptedException {
    KubernetesClient client = connection.client();
    String uri =
        URLUtils.join(
                client.getMasterUrl().toString(),
                "apis/coordination.k8s.io/v1/namespaces",
                namespace,
                "leases")
            + ("?watch=true&labelSelector=" + LeaseFormat.LABEL + "%3Dtrue")
            + ("&timeoutSeconds=" + time.toSeconds());
    HttpRequest.Builder request = client.getHttpClient().newHttpRequestBuilder().uri(uri);
    request.timeout(time.plus(WATCH_GRACE).toMillis(), TimeUnit.MILLISECONDS);
    var response = client.getHttpClient().sendAsync(request.build(), InputStream.class);
    try {
      return response.get();
    } finally {
      response.cancel(true);
    }
  }

  NonNamespaceOperation<Pod, PodList, io.fabric8.kubernetes.client.dsl.PodResource> pods() {
    return connection.client().pods().inNamespace(namespace);
  }

  Optional<Duration> retryAfter(int status) {
    return connection.retryAfter(status);
  }

  Optional<Lease> get(String name) {
    try {
      return Optional.of(leases().withName(name).require());
    } catch (ResourceNotFoundException e) {
      // require() wraps every failure in this type; get() would treat a proxy's 404 as missing.
      if (!(e.getCause() instanceof KubernetesClientException failure)) {
        throw e;
      }
      if (ApiErrors.isNotFound(failure)) {
        return Optional.empty();
      }
      throw unreadable("the Lease " + name, failure);
    }
  }

  private UnavailableException unreadable(String what, KubernetesClientException e) {
    connection.failed(e);
    return throttled(e)
        .or(() -> notLoggedIn(e))
        .orElseGet(() -> ApiErrors.unreadable(what + connection.via(), e));
  }

  /** Classifies a failure of {@link #create} or {@link #patch}. */
  IncumbentException unwritten(String what, KubernetesClientException e) {
    connection.failed(e);
    // After a 503 the write may have been applied; the read that follows is throttled instead.
    return e.getCode() == ApiErrors.TOO_MANY_REQUESTS
        ? throttled(e).orElseThrow()
        : notLoggedIn(e)
            .map(IncumbentException.class::cast)
            .orElseGet(() -> ApiErrors.unwritten(what + connection.via(), e));
  }

  private Optional<UnavailableException> notLoggedIn(KubernetesClientException e) {
    String message =
        "the kubeconfig's credential program '%s' returned no credentials. Run it as this user"
            + " to see its output, which is not logged because it can contain secrets";
    return connection
        .failedProgram(e.getCode())
        .map(it -> new StoreDeniedException(message.formatted(it), e));
  }

  /** Whether this status means that the Role lacks a permission. */
  boolean isForbidden(int status) {
    return status == ApiErrors.FORBIDDEN && connection.failedProgram(status).isEmpty();
  }

  private Optional<UnavailableException> throttled(KubernetesClientException e) {
    return retryAfter(e.getCode())
        .map(wait ->
            new StoreThrottledException(
                "the API server is overloaded (%s) and asks clients to wait %s s"
                    .formatted(e.getCode(), wait.toSeconds()),
                wait));
  }

  Lease create(Lease lease) {
    return leases().resource(lease).create();
  }

  /** Applies a JSON patch atomically. */
  Lease patch(String name, List<Map<String, Object>> steps) {
    Lease named =
        new LeaseBuilder()
            .withNewMetadata()
            .withNamespace(namespace)
            .withName(name)
            .endMetadata()
            .build();
    String patch = connection.client().getKubernetesSerialization().asJson(steps);
    return leases().resource(named).patch(TESTED, patch);
  }

  /** Returns any record; empty if none exists or the Role denies list ({@code resourceNames}). */
  Optional<Lease> anyRecord() {
    try {
      return labelled().list(new ListOptionsBuilder().withLimit(1L).build()).getItems().stream()
          .findFirst();
    } catch (KubernetesClientException e) {
      if (isForbidden(e.getCode())) {
        return Optional.empty();
      }
      throw unreadable("the elections", e);
    }
  }

  /**
   * Returns a page of elections. Leases are listed by name, and those with generated names sort
   * early, so the listing can stop once it has found enough Leases after them.
   */
  List<ElectionName> list(String prefix, String after, int limit) {
    TreeSet<ElectionName> found = new TreeSet<>();
    int inOrder = 0;
    LeaseList page = page("", limit);
    while (true) {
      String last = "";
      for (Lease lease : page.getItems()) {
        last = lease.getMetadata().getName();
        Optional<ElectionName> name =
            LeaseFormat.annotation(lease, LeaseFormat.ELECTION)
                .filter(it -> it.startsWith(prefix) && it.compareTo(after) > 0)
                .flatMap(ListedNames::parse);
        name.ifPresent(found::add);
        inOrder += name.isPresent() && LeaseNames.isBeyondReserved(last) ? 1 : 0;
      }
      String rest = Optional.ofNullable(page.getMetadata().getContinue()).orElse("");
      if (rest.isEmpty() || inOrder >= limit) {
        return found.stream().limit(limit).toList();
      }
      page = page(rest, PAGE);
    }
  }

  private LeaseList page(String from, long limit) {
    try {
      ListOptionsBuilder options = new ListOptionsBuilder().withLimit(limit);
      return labelled().list((from.isEmpty() ? options : options.withContinue(from)).build());
    } catch (KubernetesClientException e) {
      if (isForbidden(e.getCode())) {
        throw new StoreDeniedException(
            ApiErrors.explain(e)
                + ". Listing elections requires the list permission on all Leases in the"
                + " namespace",
            e);
      }
      throw unreadable("the elections", e);
    }
  }

  void close() {
    connection.close();
  }
}
