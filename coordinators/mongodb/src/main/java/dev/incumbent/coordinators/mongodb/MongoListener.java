package dev.incumbent.coordinators.mongodb;

import static java.util.concurrent.TimeUnit.SECONDS;

import com.mongodb.MongoException;
import com.mongodb.ReadConcern;
import com.mongodb.client.MongoCursor;
import com.mongodb.client.model.Aggregates;
import com.mongodb.client.model.Projections;
import dev.incumbent.election.ElectionName;
import dev.incumbent.threads.internal.Daemon;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import org.bson.BsonDocument;
import org.bson.BsonString;

/**
 * Reports changed elections from a change stream, on its own thread. A stream that fails is
 * reopened without a resume token, because polling finds any missed changes.
 */
final class MongoListener implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(MongoListener.class.getName());
  private static final String KEY = "documentKey";
  private static final int AWAIT_SECONDS = 5;
  private static final int RETRY_SECONDS = 1;
  private static final int DENIED_RETRY_SECONDS = 30;

  private final MongoConnection connection;
  private final CountDownLatch closed = new CountDownLatch(1);

  MongoListener(MongoConnection connection) {
    this.connection = connection;
  }

  void start(Consumer<ElectionName> changed) {
    Daemon.thread("incumbent-mongodb-changes", Daemon.lasting(() -> run(changed))).start();
  }

  private void run(Consumer<ElectionName> changed) {
    try {
      int pauseSeconds = 0;
      while (!closed.await(pauseSeconds, SECONDS)) {
        pauseSeconds = RETRY_SECONDS;
        try {
          follow(changed);
        } catch (RuntimeException e) {
          LOG.log(Level.DEBUG, () -> connection.label() + ": the change stream failed: " + e);
          if (e instanceof MongoException mongo
              && connection
                  .findDenial(mongo, MongoLeaseStore.COLLECTION, "changeStream")
                  .isPresent()) {
            pauseSeconds = DENIED_RETRY_SECONDS;
          }
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns when this listener is closed, or the collection is dropped. */
  private void follow(Consumer<ElectionName> changed) {
    try (MongoCursor<BsonDocument> changes =
        connection
            .collection(MongoLeaseStore.COLLECTION)
            .withReadConcern(ReadConcern.MAJORITY)
            .withTimeout(2 * AWAIT_SECONDS, SECONDS)
            .watch(List.of(Aggregates.project(Projections.include(KEY))))
            .maxAwaitTime(AWAIT_SECONDS, SECONDS)
            .withDocumentClass(BsonDocument.class)
            .cursor()) {
      while (closed.getCount() > 0 && changes.getServerCursor() != null) {
        BsonDocument change = changes.tryNext();
        if (change != null
            && change.getDocument(KEY, new BsonDocument()).get(MongoLeaseStore.ID)
                instanceof BsonString name) {
          changed.accept(new ElectionName(name.getValue()));
        }
      }
    }
  }

  /** The thread ends within {@value #AWAIT_SECONDS} s. */
  @Override
  public void close() {
    closed.countDown();
  }
}
