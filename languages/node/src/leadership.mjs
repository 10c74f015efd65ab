import { isConnectionOrPool, runInTransaction } from "./connections.mjs";
import { StoppedError } from "./errors.mjs";
import { Log } from "./log.mjs";
import { sleep } from "./time.mjs";
import {
  abortTransaction,
  explainPrepared,
  isMysqlDialect,
  prepareForTermination,
  queryOf,
  sendEach,
} from "./transactions.mjs";

/** @import { ConnectionOf, Database, Reply, Transaction } from "./types.mjs" */

/** A timer of 25 days or more would fire immediately. */
const MAX_TIMER_MILLIS = 2 ** 30;

/** One grant. Write inside `transaction`, or pass `token` or `grant` with each write. */
export class Leadership {
  /** @type {?Reply} */
  #reply;
  #sql;
  #log;
  #stop = new AbortController();

  /**
   * @param {Reply} reply
   * @param {AbortSignal} cancelled
   * @param {Log} [log]
   */
  constructor(reply, cancelled, log = new Log()) {
    /** @readonly */
    this.token = reply.token;
    /** @readonly */
    this.grant = reply.grant;
    this.#reply = reply;
    this.#sql = reply.sql ?? {};
    this.#log = log;
    // AbortSignal.any would keep a reference for each run of a job.
    const stop = () => this.#stop.abort(cancelled.reason);
    cancelled.addEventListener("abort", stop);
    this.#stop.signal.addEventListener("abort", () => cancelled.removeEventListener("abort", stop));
    if (cancelled.aborted || reply.state !== "leading") stop();
  }

  /**
   * Aborted when the work must stop. Reading it checks the clocks, so do not keep a copy.
   *
   * @returns {AbortSignal}
   */
  get signal() {
    this.remaining();
    return this.#stop.signal;
  }

  /** The milliseconds of validity that are left. Once it is 0, it stays 0. */
  remaining() {
    if (!this.#reply) return 0;
    const wall = Date.now() - this.#reply.sentWall;
    const elapsed = performance.now() - this.#reply.sent;
    const left = this.#reply.validMillis - elapsed;
    // The monotonic clock may stand still while the machine is suspended.
    if (left > 0 && wall - elapsed <= this.#reply.maxWallGainMillis) return left;
    this.#reply = null;
    this.#stop.abort();
    return 0;
  }

  /**
   * Waits that long, or until the work must stop. Returns whether the work may continue.
   *
   * @param {number} millis
   */
  async sleep(millis) {
    const end = performance.now() + millis;
    let left = millis;
    do {
      await sleep(Math.min(left, MAX_TIMER_MILLIS), this.signal);
      left = end - performance.now();
    } while (left > 0 && !this.signal.aborted);
    return !this.signal.aborted;
  }

  /**
   * Runs `work` in a fenced transaction, commits it, and returns the result of `work`. It cannot
   * commit after a successor has started. An error rolls it back, and propagates; a connection from
   * a pool is then closed. If the connection is lost during the commit, the outcome is unknown.
   *
   * Before it calls `work`, it throws an Error if the connection has an open transaction, a
   * StoppedError if the lease has ended, and the driver's error for a stale grant.
   *
   * On MySQL and MariaDB this is an XA transaction. The server rejects DDL, COMMIT and every write
   * after a deadlock, with error 1399. To retry, repeat the whole call.
   *
   * @template {Database} D
   * @template T
   * @param {D} database a pool, or a connection that nothing else uses until this call has ended
   * @param {(connection: ConnectionOf<D>) => T | PromiseLike<T>} work
   * @param {string} [name] selects one of several fences
   * @returns {Promise<T>}
   */
  async transaction(database, work, name) {
    this.#requireValid();
    const prepare = (/** @type {unknown} */ it) => prepareForTermination(it, this.#log);
    return runInTransaction(database, this._dialect(name), prepare, async (connection) => {
      await this._send(connection, "fence", name);
      return work(connection);
    });
  }

  /**
   * Fences the open transaction, so that it cannot commit after a successor has started. Throws a
   * StoppedError if the lease has ended, and the driver's error for a stale grant or in autocommit
   * mode. The transaction can then only roll back.
   *
   * On MySQL and MariaDB, it throws a TypeError for whatever `transaction` accepts. With an ORM or
   * a function, statements after DDL or a deadlock are not fenced there.
   *
   * Above READ COMMITTED, this fixes PostgreSQL's snapshot, so run LOCK TABLE before it.
   *
   * @param {Transaction} transaction your library's transaction, or a function that executes SQL
   * @param {string} [name] selects one of several fences
   */
  fence(transaction, name) {
    return this._execute(transaction, "fence", name);
  }

  /**
   * @protected
   * @param {Transaction} transaction
   * @param {"fence" | "complete"} kind
   * @param {string} [name]
   */
  async _execute(transaction, kind, name) {
    const sql = this.#findFence(name);
    try {
      prepareForTermination(transaction, this.#log);
      this.#requireValid();
      if (kind === "fence" && isMysqlDialect(sql.dialect) && isConnectionOrPool(transaction)) {
        throw new TypeError(
          "On MySQL and MariaDB, DDL or a deadlock would end the fence without notice. Call " +
            "`leadership.transaction(connection, work)` in place of BEGIN, `fence` and COMMIT.",
        );
      }
      await this._send(transaction, kind, name);
    } catch (error) {
      explainPrepared(error);
      await abortTransaction(transaction, sql, error, this.#log).catch(() => {});
      throw error;
    }
  }

  /**
   * @protected
   * @param {Transaction} transaction
   * @param {"fence" | "complete"} kind
   * @param {string} [name]
   */
  async _send(transaction, kind, name) {
    const statements = this.#findFence(name)[kind];
    const { reason } = this.#requireValid();
    if (kind === "complete" && (reason === "cancelled" || reason === "timeout")) {
      throw new StoppedError(`The run cannot complete: ${reason}.`);
    }
    if (!statements.length) throw new Error("The job is not transactional. Set `transactional`.");
    await sendEach(queryOf(transaction), statements);
    this.#requireValid();
  }

  /**
   * @protected
   * @param {string} [name]
   * @returns {string | undefined}
   */
  _dialect(name) {
    return this.#findFence(name).dialect;
  }

  /** @param {string} [name] */
  #findFence(name) {
    const names = Object.keys(this.#sql);
    const wanted = name ?? (names.length === 1 ? names[0] : "");
    if (names.includes(wanted)) return this.#sql[wanted];
    throw new Error(
      `The SQL fences of this leadership are [${names}]. ` +
        "Campaign with a PostgreSQL or MySQL fence, and name it if there are several.",
    );
  }

  #requireValid() {
    if (this.remaining() > 0 && this.#reply) return this.#reply;
    throw new StoppedError(`The lease of token ${this.token} has ended.`);
  }

  /**
   * For the heartbeat. Null ends the leadership.
   *
   * @param {?Reply} reply
   * @param {boolean} [mayFinish] whether the work continues although the reply asks it to stop
   */
  _renew(reply, mayFinish = false) {
    if (this.remaining() > 0) this.#reply = reply?.token === this.token ? reply : null;
    if (!this.#reply || (this.#reply.state !== "leading" && !mayFinish)) this.#stop.abort();
  }
}

/** The transactional runs that have not called `complete`. @type {WeakSet<Leadership>} */
export const uncompleted = new WeakSet();

/** The runs that have called it, so that their commit decides. @type {WeakSet<Leadership>} */
export const completed = new WeakSet();

/** One attempt of a job. All attempts of a run have the same `idempotencyKey`. */
export class Run extends Leadership {
  /**
   * @param {Reply} reply
   * @param {AbortSignal} cancelled
   * @param {Log} [log]
   */
  constructor(reply, cancelled, log) {
    super(reply, cancelled, log);
    this.job = reply.run.job;
    this.scheduledFor = new Date(reply.run.scheduledForMillis);
    this.attempt = reply.run.attempt;
    this.idempotencyKey = reply.run.idempotencyKey;
    this.manual = reply.run.manual;
    if (Object.values(reply.sql ?? {})[0]?.complete?.length) uncompleted.add(this);
  }

  /**
   * Records a transactional job's success in the fenced transaction, before its commit.
   *
   * @param {Transaction} transaction
   */
  async complete(transaction) {
    await this._execute(transaction, "complete");
    uncompleted.delete(this);
    completed.add(this);
  }
}
