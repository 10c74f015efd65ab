package dev.incumbent.fence.http;

import java.net.http.HttpRequest.BodyPublisher;
import java.nio.ByteBuffer;
import java.util.concurrent.Flow.Subscriber;

/**
 * A request's body that can prove that the request was not sent. A client needs the body's length
 * for the headers, even if it is empty, and the JDK's asks for it only once it is connected.
 * Thread-safe.
 */
final class WithdrawableBody implements BodyPublisher {
  private final BodyPublisher body;
  private boolean isUsed;
  private boolean isWithdrawn;

  WithdrawableBody(BodyPublisher body) {
    this.body = body;
  }

  /** Returns whether the client has not used the body, in which case it never can. */
  synchronized boolean withdraw() {
    isWithdrawn = !isUsed;
    return isWithdrawn;
  }

  private synchronized BodyPublisher use() {
    if (isWithdrawn) {
      throw new IllegalStateException("the request was reported as not sent");
    }
    isUsed = true;
    return body;
  }

  @Override
  public long contentLength() {
    return use().contentLength();
  }

  @Override
  public void subscribe(Subscriber<? super ByteBuffer> subscriber) {
    use().subscribe(subscriber);
  }
}
