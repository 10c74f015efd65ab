package seeded.pools;

import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.concurrent.CompletableFuture;

abstract class SendsAsync {
  CompletableFuture<?> send(HttpClient client, HttpRequest request) {
    return client.sendAsync(request, BodyHandlers.discarding());
  }
}
