package seeded.pools;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.util.concurrent.CompletableFuture;

abstract class OpensWebSocket {
  CompletableFuture<WebSocket> open(HttpClient client, URI uri, WebSocket.Listener listener) {
    return client.newWebSocketBuilder().buildAsync(uri, listener);
  }
}
