package dev.incumbent.coordinators.kubernetes;

import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.http.HttpClient;
import io.fabric8.kubernetes.client.jdkhttp.JdkHttpClientFactory;
import java.util.ServiceLoader;
import java.util.stream.Stream;
import org.jetbrains.annotations.ApiStatus;

/**
 * Gives an application's own fabric8 client the JDK's HTTP client if it has no other that works.
 * fabric8's default needs Vert.x 4, and fails beside Vert.x 5, which the etcd adapter brings.
 *
 * <p>A dependency on {@code kubernetes-httpclient-jdk} would also replace working clients: it
 * outranks the default, and ties with the others. So this jar has a relocated copy of it, without
 * its service entry. The adapter itself always uses {@link ApiHttpClient}.
 */
@ApiStatus.Internal
public final class FallbackHttpClientFactory implements HttpClient.Factory {
  private static final String VERTX_4_CLIENT = "io.fabric8.kubernetes.client.vertx";
  private static final String ONLY_IN_VERTX_5 = "io/vertx/core/VerticleBase.class";

  @Override
  public HttpClient.Builder newBuilder() {
    // The copy reads this setting. Older copies send every request without a body as a GET.
    if (Stream.of(HttpClient.Builder.class.getMethods())
        .noneMatch(it -> it.getName().equals("tlsServerName"))) {
      throw new KubernetesClientException(
          "fabric8 has no HTTP client, or only one for Vert.x 4 beside Vert.x 5. Add"
              + " io.fabric8:kubernetes-httpclient-jdk in your version of fabric8");
    }
    return new JdkHttpClientFactory().newBuilder();
  }

  /** fabric8 chooses the highest priority. Its default has -1. */
  @Override
  public int priority() {
    boolean hasAnother =
        ServiceLoader.load(HttpClient.Factory.class, getClass().getClassLoader()).stream()
            .map(ServiceLoader.Provider::type)
            .anyMatch(type -> type != getClass() && works(type));
    return hasAnother ? Integer.MIN_VALUE : 0;
  }

  private static boolean works(Class<?> factory) {
    return !factory.getPackageName().equals(VERTX_4_CLIENT)
        || factory.getClassLoader().getResource(ONLY_IN_VERTX_5) == null;
  }
}
