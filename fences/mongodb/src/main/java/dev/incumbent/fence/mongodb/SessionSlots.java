package dev.incumbent.fence.mongodb;

import com.mongodb.ClientSessionOptions;
import com.mongodb.client.ClientSession;
import com.mongodb.session.ServerSession;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.fencing.WriterIdentity;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The sessions that have a slot document. A grant has as many as it has had transactions open at
 * the same time. Thread-safe.
 *
 * <p>Their number is not limited. Creating a slot takes six more requests, so a new leader with
 * many threads starts more slowly.
 */
final class SessionSlots {
  /** A session that writes for one grant. */
  record Slot(ClientSession session, ServerSession server, GrantId grant) {}

  private final FenceDocuments documents;
  private final Deque<Slot> idle = new ArrayDeque<>();

  SessionSlots(FenceDocuments documents) {
    this.documents = documents;
  }

  synchronized Optional<Slot> takeIdle(GrantId grant) {
    for (Iterator<Slot> slots = idle.iterator(); slots.hasNext(); ) {
      Slot slot = slots.next();
      if (slot.grant().equals(grant)) {
        slots.remove();
        return Optional.of(slot);
      }
    }
    return Optional.empty();
  }

  /** Starts a session for a writer that the fence has just accepted. It has no document yet. */
  Slot open(WriterIdentity writer) {
    // A service that writes for remote leaders is never told that a leadership has ended.
    close(slot -> !slot.grant().equals(writer.grant()));
    ClientSession session =
        documents
            .client()
            .startSession(ClientSessionOptions.builder().causallyConsistent(true).build());
    ServerSession server = session.getServerSession();
    // A later claim may kill this id, so the driver must not reuse it for other operations.
    server.markDirty();
    return new Slot(session, server, writer.grant());
  }

  synchronized void giveBack(Slot slot) {
    if (!slot.server().isClosed()) {
      idle.push(slot);
    }
  }

  /** Closes idle sessions, which sends no request. */
  synchronized void close(Predicate<Slot> which) {
    idle.stream().filter(which).forEach(slot -> slot.session().close());
    idle.removeIf(which);
  }
}
