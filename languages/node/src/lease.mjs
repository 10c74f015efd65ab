import { AgentError } from "./errors.mjs";
import { MAX_WAIT_MILLIS } from "./http.mjs";
import { HUNG_MILLIS, RETRY_MILLIS, sleep } from "./time.mjs";

/** @import { Connection } from "./candidacy.mjs" */
/** @import { Leadership } from "./leadership.mjs" */
/** @import { Reply } from "./types.mjs" */

const BLOCKED =
  "no heartbeat reached the agent in time, probably because the event loop was blocked or the " +
  "process was paused. Move blocking code, such as execSync, to a worker thread or an " +
  "asynchronous call, or raise the agent's --ttl";

/**
 * Renews one grant while its work runs. The heartbeats stay on the event loop on purpose: from a
 * worker thread, they would let an endless loop hold the grant for ever.
 */
export class Lease {
  #connection;
  #path;
  #leadership;
  #onShutdown;
  #held = new AbortController();
  #causeOfLoss = BLOCKED;
  #isLossLogged = false;

  /**
   * @param {Connection} connection
   * @param {string} path of the candidacy
   * @param {Leadership} leadership
   * @param {() => void} [onHung] called if the work continues long after its lease has ended
   * @param {() => void} [onShutdown] called instead of stopping the work if the agent shuts down
   */
  constructor(connection, path, leadership, onHung, onShutdown) {
    this.#connection = connection;
    this.#path = path;
    this.#leadership = leadership;
    this.#onShutdown = onShutdown;
    void this.#renew().then(async () => {
      this.#logIfLost();
      await sleep(HUNG_MILLIS, this.#held.signal);
      if (!this.#held.signal.aborted) onHung?.();
    });
  }

  /** Invalidates the leadership once its work has returned. */
  end() {
    // Work that has blocked the event loop can return before the heartbeat notices the loss.
    this.#logIfLost();
    this.#held.abort();
    this.#leadership._renew(null);
  }

  /** Continues while the work is stopping. No wait in it outlasts the validity. */
  async #renew() {
    const { http, log } = this.#connection;
    const leadership = this.#leadership;
    const ended = this.#held.signal;
    const logProblem = log.problems();
    let state = "leading";
    for (let left = leadership.remaining(); left > 0; left = leadership.remaining()) {
      const waitMillis = Math.min(Math.floor(left / 3), MAX_WAIT_MILLIS);
      const path = `${this.#path}?while=${state}&waitMillis=${waitMillis}`;
      try {
        const reply = await http.call(path, null, left * 0.75, ended);
        // After a pause of this process, neither a reply nor an error explains the loss.
        if (!leadership.remaining()) return;
        this.#causeOfLoss = likelyCauseOfLoss(reply);
        const isShutdown = reply.state === "stopping" && reply.reason === "shutdown";
        if (isShutdown) this.#onShutdown?.();
        leadership._renew(reply, isShutdown && Boolean(this.#onShutdown));
        state = reply.state;
        logProblem(reply.problem);
      } catch (error) {
        if (!leadership.remaining()) return;
        this.#causeOfLoss =
          `its heartbeats failed (${error}). Check that the agent is running, ` +
          "and that nothing blocks the event loop";
        if (!(error instanceof AgentError && error.isTemporary)) leadership._renew(null);
        log.warnUnlessRecent(String(error));
        await sleep(Math.min(RETRY_MILLIS, leadership.remaining()), ended);
      }
    }
  }

  #logIfLost() {
    if (this.#isLossLogged || this.#held.signal.aborted || this.#leadership.remaining()) return;
    this.#isLossLogged = true;
    const { label, log } = this.#connection;
    log.error(
      `the ${label} lost its lease (token ${this.#leadership.token}), ` +
        `so its work may be repeated: ${this.#causeOfLoss}.`,
    );
  }
}

/**
 * Returns the cause and the remedy in case this reply is the last one.
 *
 * @param {Reply} reply
 */
function likelyCauseOfLoss({ state, reason, problem }) {
  if (reason === "no-heartbeat") return BLOCKED;
  if (reason === "timeout" || reason === "cancelled" || reason === "shutdown") {
    return `it did not stop in time (${reason}). Observe its signal, or raise the agent's --grace`;
  }
  if (state !== "lost" && !problem) return BLOCKED;
  return (
    `the agent could not keep it (${problem ?? reason}). ` +
    "Check the coordinator, or raise the agent's --ttl"
  );
}
