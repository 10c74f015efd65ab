import { StoppedError } from "./errors.mjs";
import { Run } from "./leadership.mjs";
import { queryOf, sendEach } from "./transactions.mjs";

/** @import { Reply, Transaction } from "./types.mjs" */

/** A run for your tests. It needs no agent and never waits. */
export class FakeRun extends Run {
  /** Counts the calls of `fence` and `transaction`. */
  fenced = 0;
  /** Set by `complete`, which requires an earlier `fence`. */
  completed = false;
  #stop;
  #sleepsLeft;
  #bypass;

  /**
   * `sleep` returns true `stopAfter` times. `fence` executes nothing unless `bypass` is set: then
   * it lets the transaction write to protected tables. `transaction` commits or rolls back an
   * ordinary transaction, without XA.
   */
  constructor({
    job = "job",
    scheduledFor = new Date("2000-01-01T00:00:00Z"),
    attempt = 1,
    token = 1,
    stopAfter = Infinity,
    bypass = false,
  } = {}) {
    const stop = new AbortController();
    const idempotencyKey = `${job}@${scheduledFor.toISOString().replace(".000", "")}`;
    const run = { job, scheduledForMillis: +scheduledFor, attempt, idempotencyKey, manual: false };
    const grant = token.toString(16).padStart(32, "0");
    const lease = { validMillis: Infinity, maxWallGainMillis: Infinity, sent: 0, sentWall: 0 };
    super(/** @type {Reply} */ ({ state: "leading", token, grant, run, ...lease }), stop.signal);
    this.#stop = stop;
    this.#sleepsLeft = stopAfter;
    this.#bypass = bypass;
  }

  /** Asks the work to stop, as a hand-over does. The lease stays valid. */
  stop() {
    this.#stop.abort();
  }

  /** Ends the lease. */
  lose() {
    this._renew(null);
  }

  /** @override */
  remaining() {
    return Math.min(super.remaining(), 60000);
  }

  /**
   * @override
   * @param {number} millis
   */
  async sleep(millis) {
    if (this.#sleepsLeft-- <= 0) this.stop();
    // An endless loop must let the test run.
    if (this.#sleepsLeft === Infinity) await super.sleep(Math.min(millis, 0));
    return !this.signal.aborted;
  }

  /**
   * @protected
   * @override
   * @param {Transaction} transaction
   * @param {"fence" | "complete"} kind
   */
  _execute(transaction, kind) {
    return this._send(transaction, kind);
  }

  /**
   * @protected
   * @override
   */
  _dialect() {
    return undefined;
  }

  /**
   * @protected
   * @override
   * @param {Transaction} transaction
   * @param {"fence" | "complete"} kind
   */
  async _send(transaction, kind) {
    if (!this.remaining()) throw new StoppedError(`The lease of token ${this.token} has ended.`);
    if (kind === "complete") {
      if (!this.fenced) throw new Error("The transaction is not fenced. Call fence first.");
      this.completed = true;
    } else {
      this.fenced++;
      if (this.#bypass) await sendEach(queryOf(transaction), ["SET LOCAL incumbent.bypass = on"]);
    }
  }
}

/** A leadership for your tests, with the controls of a FakeRun. */
export class FakeLeadership extends FakeRun {}
