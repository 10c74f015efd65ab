// Leader election through `incumbent agent`. Copy this file into your project.
//
// It requires Node.js 20.3 or later. See docs/guides/other-languages.md.

import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";

const RETRY_MILLIS = 250;

/**
 * @typedef {object} Campaign
 * @property {string} election
 * @property {string} [name]
 * @property {string} [metadata]
 * @property {number} [priority]
 * @property {string[]} [fences]
 * @property {boolean} [allEffectsFenced]
 *
 * @typedef {{candidate: string, token: number, metadata?: string}} Leader
 *
 * @typedef {{id: string, state: string, reason: ?string, token: number, grant: string,
 *   validMillis: number, maxWallGainMillis: number, problem: ?string, leader: ?Leader,
 *   sent: number, sentWall: number}} Reply
 */

/** A failed call. `status` is the HTTP status, or 0 if there was no reply. */
export class AgentError extends Error {
  /** @param {number} status @param {string} message */
  constructor(status, message) {
    super(message);
    this.status = status;
    this.isTemporary = status === 0 || status === 429 || status >= 500;
  }
}

/** One grant. Pass `token` or `grant` with every write. */
export class Leadership {
  /** @type {?Reply} */
  #reply;
  #stop = new AbortController();
  #signal;

  /** @param {Reply} reply @param {AbortSignal} cancelled */
  constructor(reply, cancelled) {
    this.token = reply.token;
    this.grant = reply.grant;
    this.#reply = reply;
    this.#signal = AbortSignal.any([this.#stop.signal, cancelled]);
  }

  /** Aborted when the work must stop. Reading it checks the clocks, so do not keep a copy. */
  get signal() {
    this.remaining();
    return this.#signal;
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

  /** For the heartbeat. Null ends the leadership. @param {?Reply} reply */
  _renew(reply) {
    if (this.remaining() > 0) this.#reply = reply;
    if (reply?.state !== "leading") this.#stop.abort();
  }
}

export class Agent {
  #url;
  /** @type {Record<string, string>} */
  #headers = { "Content-Type": "application/json" };
  /** @type {?string} */
  #problem = null;

  /** `token` is the content of the agent's --token-file, if any. */
  constructor(url = "http://127.0.0.1:7460", token = "") {
    this.#url = new URL("v1", url.replace(/\/?$/, "/")).href;
    if (token) this.#headers.Authorization = `Bearer ${token.trim()}`;
  }

  /**
   * Waits to be elected, runs `work` once, and returns its result. When its promise settles,
   * nothing of it may still be running. Outages are logged and retried. Throws an AgentError if
   * the campaign is rejected.
   *
   * @template T
   * @param {Campaign} campaign
   * @param {(leadership: Leadership) => Promise<T>} work
   * @param {AbortSignal} signal cancels the wait, or asks the work to stop
   * @returns {Promise<T>}
   */
  async lead(campaign, work, signal = new AbortController().signal) {
    for (; ; await sleep(RETRY_MILLIS)) {
      const body = { ...campaign, requestId: randomUUID() };
      const reply = await this.#retry("/candidacies", body, signal);
      const path = `/candidacies/${reply.id}`;
      let leadership;
      try {
        leadership = await this.#awaitGrant(path, reply, signal);
        if (leadership && !leadership.signal.aborted) {
          void this.#heartbeat(path, leadership);
          return await work(leadership);
        }
      } finally {
        leadership?._renew(null);
        // If this fails twice, the successor waits for the lease instead.
        const leave = () => this.#call(`${path}/leave`, { stopped: true }, 2000);
        await leave()
          .catch(leave)
          .catch(() => {});
      }
    }
  }

  /**
   * The leader, or null. Waits up to 10 s while its token is `whileToken` (0: no leader).
   *
   * @param {string} election @param {number} [whileToken] @param {AbortSignal} [signal]
   */
  async leader(election, whileToken, signal) {
    const query = whileToken === undefined ? "" : `?while=${whileToken}&waitMillis=10000`;
    const path = `/elections/${encodeURIComponent(election)}${query}`;
    return (await this.#call(path, null, 20000, signal)).leader;
  }

  /** @param {string} path @param {Reply} reply @param {AbortSignal} signal */
  async #awaitGrant(path, reply, signal) {
    try {
      while (reply.state === "standby") {
        reply = await this.#retry(`${path}?while=standby&waitMillis=10000`, null, signal);
      }
    } catch (error) {
      if (error instanceof AgentError && error.status === 404) return null;
      throw error;
    }
    if (reply.reason === "rejected") throw new AgentError(400, String(reply.problem));
    return reply.state === "leading" ? new Leadership(reply, signal) : null;
  }

  /**
   * Continues while the work is stopping. No wait in it outlasts the validity.
   *
   * @param {string} path @param {Leadership} leadership
   */
  async #heartbeat(path, leadership) {
    for (let state = "leading", left; (left = leadership.remaining()) > 0;) {
      const query = `?while=${state}&waitMillis=${Math.min(Math.floor(left / 3), 10000)}`;
      try {
        const reply = await this.#call(path + query, null, left * 0.75);
        leadership._renew(reply);
        state = reply.state;
        this.#warn(reply.problem);
      } catch (error) {
        if (!(error instanceof AgentError && error.isTemporary)) leadership._renew(null);
        this.#warn(String(error));
        await sleep(Math.min(RETRY_MILLIS, leadership.remaining()));
      }
    }
  }

  /** @param {string} path @param {?object} body @param {AbortSignal} signal */
  async #retry(path, body, signal) {
    for (; ; await sleep(RETRY_MILLIS)) {
      try {
        const reply = await this.#call(path, body, 20000, signal);
        this.#warn(reply.problem);
        return reply;
      } catch (error) {
        if (!(error instanceof AgentError && error.isTemporary)) throw error;
        this.#warn(error.message);
      }
    }
  }

  /** @param {?string} problem */
  #warn(problem) {
    if (problem && problem !== this.#problem) console.warn(`incumbent: ${problem}`);
    this.#problem = problem;
  }

  /**
   * @param {string} path @param {?object} body @param {number} millis @param {AbortSignal} [signal]
   * @returns {Promise<Reply>}
   */
  async #call(path, body, millis, signal) {
    signal?.throwIfAborted();
    const call = new AbortController();
    const abort = () => call.abort();
    const timer = setTimeout(abort, millis);
    signal?.addEventListener("abort", abort);
    const request = body ? { method: "POST", body: JSON.stringify(body) } : {};
    const clocks = { sent: performance.now(), sentWall: Date.now() };
    try {
      const options = { ...request, headers: this.#headers, signal: call.signal };
      const response = await fetch(this.#url + path, options);
      const text = await response.text();
      if (!response.ok) throw new AgentError(response.status, text.trim());
      return { ...JSON.parse(text), ...clocks };
    } catch (error) {
      signal?.throwIfAborted();
      if (error instanceof AgentError) throw error;
      throw new AgentError(0, `no reply from the agent: ${error}`);
    } finally {
      clearTimeout(timer);
      signal?.removeEventListener("abort", abort);
    }
  }
}
