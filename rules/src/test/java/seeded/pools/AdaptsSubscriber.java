package seeded.pools;

import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpResponse.BodySubscribers;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.Flow;

abstract class AdaptsSubscriber {
  BodySubscriber<Void> adapt(Flow.Subscriber<List<ByteBuffer>> subscriber) {
    return BodySubscribers.fromSubscriber(subscriber);
  }
}
