package dev.incumbent.core.records;

import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.election.ElectionName;
import dev.incumbent.store.LeaseStore;
import dev.incumbent.store.StoredRecord;
import java.util.List;
import java.util.Optional;

/**
 * An action that the {@link RecordCoordinator} requests. Actions are performed in order, and the
 * result of each call is matched by its number.
 */
public sealed interface StoreAction {
  /** One method for each kind of action, so that none is forgotten. */
  interface Cases {
    void send(Send action);

    void identify(Identify action);

    void read(Read action);

    void compareAndSet(CompareAndSet action);

    void list(ListNames action);

    void probeLocks(ProbeLocks action);

    void log(Log action);

    void reportDenial(ReportDenial action);
  }

  /** Takes the action apart: calls the one method of {@code cases} that is its kind's. */
  void match(Cases cases);

  /** Tell the client; dropped if the connection is gone. */
  record Send(long connection, ServerMessage message) implements StoreAction {
    @Override
    public void match(Cases cases) {
      cases.send(this);
    }
  }

  /** Ask for {@link LeaseStore#clusterId}. */
  record Identify(long call) implements StoreAction {
    @Override
    public void match(Cases cases) {
      cases.identify(this);
    }
  }

  /** Read a record. */
  record Read(long call, ElectionName election) implements StoreAction {
    @Override
    public void match(Cases cases) {
      cases.read(this);
    }
  }

  /**
   * Set a record if it has that version; 0: if there is none.
   *
   * @param server which must answer; empty for any
   */
  record CompareAndSet(
      long call, ElectionName election, long ifVersion, StoredRecord next, Optional<String> server)
      implements StoreAction {
    public CompareAndSet(long call, ElectionName election, long ifVersion, StoredRecord next) {
      this(call, election, ifVersion, next, Optional.empty());
    }

    @Override
    public void match(Cases cases) {
      cases.compareAndSet(this);
    }
  }

  /**
   * Ask for a page of names.
   *
   * @param ping only an answer matters, not the names: any cheaper request will do
   */
  record ListNames(long call, String prefix, String after, int limit, boolean ping)
      implements StoreAction {
    @Override
    public void match(Cases cases) {
      cases.list(this);
    }
  }

  /** Ask which of these liveness locks are held. */
  record ProbeLocks(long call, List<Long> keys) implements StoreAction {
    public ProbeLocks {
      keys = List.copyOf(keys);
    }

    @Override
    public void match(Cases cases) {
      cases.probeLocks(this);
    }
  }

  /**
   * Tell the client that the store rejects its login or its calls, for its health.
   *
   * @param cause empty once it no longer does
   */
  record ReportDenial(Optional<String> cause) implements StoreAction {
    @Override
    public void match(Cases cases) {
      cases.reportDenial(this);
    }
  }

  /**
   * Something worth a warning in the log.
   *
   * @param outage whether it is that no election can be held now, for which a host may have its own
   *     words
   */
  record Log(boolean outage, String message) implements StoreAction {
    @Override
    public void match(Cases cases) {
      cases.log(this);
    }
  }
}
