import { Candidacy } from "./candidacy.mjs";
import { Run } from "./leadership.mjs";
import { supervise } from "./supervise.mjs";
import { RETRY_MILLIS, sleep } from "./time.mjs";

/** @import { Connection } from "./candidacy.mjs" */
/** @import { Job } from "./types.mjs" */

const MAX_HUNG_ATTEMPTS = 3;

/** Performs the runs of one job that the agent assigns to this process. */
export class JobWorker {
  #connection;
  #job;
  #work;
  #shutdownTimeoutMillis;
  /**
   * The newest, and those that were left behind.
   *
   * @type {Set<Promise<unknown>>}
   */
  #registrations = new Set();

  /**
   * @param {Connection} connection
   * @param {Job} job
   * @param {(run: Run) => unknown} work
   * @param {number} shutdownTimeoutMillis
   */
  constructor(connection, job, work, shutdownTimeoutMillis) {
    this.#connection = connection;
    this.#job = job;
    this.#work = work;
    this.#shutdownTimeoutMillis = shutdownTimeoutMillis;
  }

  /**
   * Throws when it is stopped or rejected.
   *
   * @param {AbortSignal} signal
   * @returns {Promise<void>}
   */
  async run(signal) {
    for (;;) {
      signal.throwIfAborted();
      if (this.#registrations.size < MAX_HUNG_ATTEMPTS) await this.#untilEndedOrHung(signal);
      await sleep(RETRY_MILLIS, signal);
    }
  }

  /** @param {AbortSignal} signal */
  #untilEndedOrHung(signal) {
    const { label, log } = this.#connection;
    const { promise, resolve, reject } = Promise.withResolvers();
    const onHung = () => {
      log.error(
        `an attempt of the ${label} does not stop, and is left behind ` +
          `(${this.#registrations.size} of ${MAX_HUNG_ATTEMPTS}). ` +
          "At that limit, this process takes no runs until one has returned.",
      );
      resolve(undefined);
    };
    const registration = this.#register(signal, onHung).then(resolve, reject);
    this.#registrations.add(registration);
    void registration.then(() => this.#registrations.delete(registration));
    return promise;
  }

  /**
   * Registers, and performs runs until that registration ends.
   *
   * @param {AbortSignal} signal
   * @param {() => void} onHung
   */
  async #register(signal, onHung) {
    const candidacy = await Candidacy.register(this.#connection, "/workers", this.#job, signal);
    candidacy.outcome = { declined: true };
    const shutdown = this.#delayShutdown(signal);
    try {
      for (;;) {
        const run = await candidacy.awaitGrant(Run, shutdown.signal, onHung, shutdown.begin);
        if (!run) return;
        if (!signal.aborted && !run.signal.aborted) {
          candidacy.outcome = {}; // From here on, the run must never count as declined.
          candidacy.outcome = await supervise(this.#connection, candidacy, run, this.#work);
        }
        if (!(await candidacy.confirm(run))) return;
      }
    } finally {
      shutdown.cancel();
      await candidacy.leave();
    }
  }

  /**
   * Returns a signal that follows the given one, or a call of `begin`, after the shutdown timeout.
   *
   * @param {AbortSignal} signal
   */
  #delayShutdown(signal) {
    const millis = this.#shutdownTimeoutMillis;
    if (!millis) return { signal, begin: undefined, cancel() {} };
    const { label, log } = this.#connection;
    const delayed = new AbortController();
    const cancelled = new AbortController();
    let hasBegun = false;
    const onStop = async () => {
      if (hasBegun) return;
      hasBegun = true;
      await sleep(millis, cancelled.signal);
      if (cancelled.signal.aborted) return;
      log.warn(
        `the ${label} did not finish within the shutdown timeout of ${millis} ms, ` +
          "and is asked to stop",
      );
      delayed.abort(signal.reason);
    };
    signal.addEventListener("abort", onStop);
    const cancel = () => {
      signal.removeEventListener("abort", onStop);
      cancelled.abort();
    };
    return { signal: delayed.signal, begin: onStop, cancel };
  }
}
