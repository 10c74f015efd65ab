// Leader election with fencing tokens, and scheduled jobs, through `incumbent agent`.
//
// This file needs only Node.js 20.3 or later, so you can copy it instead of installing the package.
// See docs/guides/other-languages.md.

export const VERSION = "0.6.0";

const RETRY_MILLIS = 250;
const MIN_BACKOFF_MILLIS = 1000;
const MAX_BACKOFF_MILLIS = 60000;
const HUNG_MILLIS = 5000;
const MAX_HUNG_ATTEMPTS = 3;

/**
 * @typedef {object} Campaign
 * @property {string} election
 * @property {string} [name]
 * @property {string} [metadata]
 * @property {number} [priority]
 * @property {number} [preferAfterMillis] take over from a lower priority after campaigning so long
 * @property {number} [preferIntervalMillis] and after seeing that leader so long; by default 5 min
 * @property {string[]} [fences]
 * @property {boolean} [allEffectsFenced]
 */

/**
 * @typedef {object} Job
 * @property {string} job
 * @property {string} [cron] without it, the job runs only on request
 * @property {string} [zone] required with `cron`
 * @property {boolean} [adjustForDst]
 * @property {boolean} [transactional]
 * @property {boolean} [allEffectsFenced]
 * @property {string} [database] the name of one of the agent's fences
 * @property {number} [catchUp]
 * @property {number} [maxAttempts]
 * @property {number} [backoffMillis]
 * @property {number} [timeoutMillis]
 * @property {number} [skipAfterMillis]
 * @property {"run-again" | "skip"} [onUnknownOutcome]
 * @property {string} [name] of this worker
 */

/**
 * @typedef {{candidate: string, token: number, metadata?: string}} Leader
 * @typedef {(sql: string) => PromiseLike<unknown>} Query
 * @typedef {Query | {query: Query}} Transaction
 * @typedef {{token?: number, returned?: boolean, declined?: boolean, error?: string}} Outcome
 * @typedef {{id: string, state: string, reason: ?string, token: number, grant: string,
 *   validMillis: number, maxWallGainMillis: number, problem: ?string, leader: ?Leader,
 *   sql?: Record<string, {fence: string[], complete: string[], abort?: string[]}>,
 *   run: {job: string, scheduledForMillis: number, attempt: number, idempotencyKey: string,
 *   manual: boolean}, sent: number, sentWall: number}} Reply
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

/** The work must not continue. Roll back, and let it propagate. */
export class StoppedError extends Error {
  /** @override */
  name = "StoppedError";
}

/** An agent, and the services and jobs that this process runs through it. */
export class Agent {
  #http;
  /** @type {Map<string, (signal: AbortSignal) => Promise<void>>} */
  #tasks = new Map();
  /** @type {?AbortController} */
  #running = null;
  /** @type {Promise<unknown>} */
  #ended = Promise.resolve();

  /**
   * @param {string} [url] by default $INCUMBENT_AGENT, or else http://127.0.0.1:7460
   * @param {string} [token] the content of its --token-file, by default $INCUMBENT_AGENT_TOKEN
   */
  constructor(url, token) {
    this.#http = new Http(
      url || process.env["INCUMBENT_AGENT"] || "http://127.0.0.1:7460",
      token || process.env["INCUMBENT_AGENT_TOKEN"] || "",
    );
  }

  /**
   * Registers a function that runs whenever this process leads the election. If it throws, the
   * error is reported, and the process campaigns again after a backoff.
   *
   * @param {Campaign} campaign @param {(leadership: Leadership) => unknown} work
   */
  service(campaign, work) {
    const label = `service ${campaign.election}`;
    this.#register(label, work, async (signal) => {
      for (let backoff = 0; ;) {
        let delay = RETRY_MILLIS;
        await this.#lead(campaign, signal, async (leadership, candidacy) => {
          const began = performance.now();
          candidacy.outcome = await supervise(label, leadership, work);
          if (performance.now() - began >= MAX_BACKOFF_MILLIS) backoff = 0;
          if (!leadership.signal.aborted) delay = backoff = nextBackoff(backoff);
        });
        await sleep(delay, signal);
      }
    });
  }

  /**
   * Registers a function that one process runs for each scheduled time. Returning means success,
   * so throw if you stop early. A transactional job succeeds only by committing after `complete`.
   *
   * @param {Job} job @param {(run: Run) => unknown} work
   */
  job(job, work) {
    const label = `job ${job.job}`;
    /** The newest, and those that were left behind. @type {Set<Promise<unknown>>} */
    const workers = new Set();
    this.#register(label, work, async (signal) => {
      for (; ; await sleep(RETRY_MILLIS, signal)) {
        while (workers.size >= MAX_HUNG_ATTEMPTS && !signal.aborted)
          await sleep(RETRY_MILLIS, signal);
        signal.throwIfAborted();
        await new Promise((next, reject) => {
          const onHung = () => {
            console.error(
              `incumbent: an attempt of the ${label} does not stop, and is left behind ` +
                `(${workers.size} of ${MAX_HUNG_ATTEMPTS}). ` +
                "At that limit, this process takes no runs until one has returned.",
            );
            next(undefined);
          };
          const worker = this.#work(job, work, signal, onHung).then(next, reject);
          workers.add(worker);
          void worker.then(() => workers.delete(worker));
        });
      }
    });
  }

  /**
   * Registers, and performs runs until that registration ends.
   *
   * @param {Job} job @param {(run: Run) => unknown} work
   * @param {AbortSignal} signal @param {() => void} onHung
   */
  async #work(job, work, signal, onHung) {
    const candidacy = await Candidacy.register(this.#http, "/workers", job, signal);
    candidacy.outcome = { declined: true };
    try {
      for (let run; (run = await candidacy.awaitGrant(Run, onHung));) {
        if (!run.signal.aborted) {
          candidacy.outcome = {}; // From here on, the run must never count as declined.
          candidacy.outcome = await supervise(`job ${job.job}`, run, work);
        }
        if (!(await candidacy.confirm(run))) break;
      }
    } finally {
      await candidacy.leave();
    }
  }

  /**
   * Runs the services and jobs until SIGTERM, SIGINT or `stop`, and waits for their end. Throws an
   * AgentError if the agent rejects one. A second signal has its usual effect.
   */
  async run() {
    /** @type {unknown} */
    let rejection;
    const restore = () => process.off("SIGTERM", stop).off("SIGINT", stop);
    const stop = () => {
      restore();
      void this.stop();
    };
    this.#start((_, error) => {
      rejection ??= error;
      stop();
    });
    process.on("SIGTERM", stop).on("SIGINT", stop);
    await this.#ended.finally(restore);
    if (rejection) throw rejection;
  }

  /** Runs the services and jobs in the background until `stop`. It logs and retries rejections. */
  start() {
    if (this.#running) return;
    this.#start((label, error) => console.error(`incumbent: the ${label} was rejected: ${error}`));
  }

  /**
   * Asks all work to stop, and waits until it has ended or was left behind. The work itself must
   * not await this.
   */
  async stop() {
    const running = this.#running;
    this.#running = null;
    running?.abort();
    await this.#ended;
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
  lead(campaign, work, signal = new AbortController().signal) {
    return this.#lead(campaign, signal, async (leadership, candidacy) => {
      try {
        return await work(leadership);
      } catch (error) {
        candidacy.outcome = failure(leadership, error);
        throw error;
      }
    });
  }

  /**
   * The leader, or null. Waits up to 10 s while its token is `whileToken` (0: no leader).
   *
   * @param {string} election @param {number} [whileToken] @param {AbortSignal} [signal]
   */
  async leader(election, whileToken, signal) {
    const query = whileToken === undefined ? "" : `?while=${whileToken}&waitMillis=10000`;
    const path = `/elections/${encodeURIComponent(election)}${query}`;
    return (await this.#http.call(path, null, 20000, signal)).leader;
  }

  /**
   * @template T
   * @param {Campaign} campaign @param {AbortSignal} signal
   * @param {(leadership: Leadership, candidacy: Candidacy) => Promise<T>} work
   */
  async #lead(campaign, signal, work) {
    for (; ; await sleep(RETRY_MILLIS, signal)) {
      const candidacy = await Candidacy.campaign(this.#http, campaign, signal);
      try {
        const leadership = await candidacy.awaitGrant(Leadership);
        if (leadership && !leadership.signal.aborted) return await work(leadership, candidacy);
      } finally {
        await candidacy.leave();
      }
    }
  }

  /**
   * @param {string} label @param {unknown} work
   * @param {(signal: AbortSignal) => Promise<void>} task throws when it is stopped or rejected
   */
  #register(label, work, task) {
    if (typeof work !== "function") throw new TypeError(`The ${label} has no function. Pass one.`);
    if (/Generator/.test(work.constructor.name)) {
      throw new TypeError(`The ${label} is a generator, so it would not run. Remove the star.`);
    }
    if (this.#running) throw new Error(`The agent has started. Register the ${label} before that.`);
    if (this.#tasks.has(label)) throw new Error(`The ${label} is already registered. Rename one.`);
    this.#tasks.set(label, task);
  }

  /** @param {(label: string, error: unknown) => void} onRejection */
  #start(onRejection) {
    if (this.#running) throw new Error("The agent has already started. Call either start or run.");
    if (!this.#tasks.size) throw new Error("No service or job is registered. Register them first.");
    const running = (this.#running = new AbortController());
    const tasks = [...this.#tasks].map(async ([label, task]) => {
      // One each, because Node.js warns about more than ten listeners.
      const signal = AbortSignal.any([running.signal]);
      for (let backoff = MIN_BACKOFF_MILLIS; !signal.aborted; backoff = nextBackoff(backoff)) {
        await task(signal).catch((error) => signal.aborted || onRejection(label, error));
        await sleep(backoff, signal);
      }
    });
    this.#ended = Promise.all([this.#ended, ...tasks]);
  }
}

/** One grant. Call `fence` in each transaction, or pass `token` or `grant` with each write. */
export class Leadership {
  /** @type {?Reply} */
  #reply;
  #sql;
  #stop = new AbortController();

  /** @param {Reply} reply @param {AbortSignal} cancelled */
  constructor(reply, cancelled) {
    /** @readonly */
    this.token = reply.token;
    /** @readonly */
    this.grant = reply.grant;
    this.#reply = reply;
    this.#sql = reply.sql ?? {};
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
    // A timer of 25 days or more would fire immediately.
    do await sleep(Math.min(millis, 2 ** 30), this.signal);
    while (!this.signal.aborted && (millis = end - performance.now()) > 0);
    return !this.signal.aborted;
  }

  /**
   * Fences the open transaction, so that it cannot commit after a successor has started. Throws a
   * StoppedError if the lease has ended, and the driver's error for a stale grant or in autocommit
   * mode. The transaction can then only roll back.
   *
   * @param {Transaction} transaction a connection with `query`, or a function that executes SQL
   * @param {string} [name] selects one of several fences
   */
  fence(transaction, name) {
    return this._execute(transaction, "fence", name);
  }

  /**
   * @protected
   * @param {Transaction} transaction @param {"fence" | "complete"} kind @param {string} [name]
   */
  async _execute(transaction, kind, name) {
    const [found, other] = Object.entries(this.#sql).filter(([key]) => key === (name ?? key));
    if (!found || other) {
      throw new Error(
        `The SQL fences of this leadership are [${Object.keys(this.#sql)}]. ` +
          "Campaign with a PostgreSQL or MySQL fence, and name it if there are several.",
      );
    }
    const { [kind]: statements, abort = [] } = found[1];
    try {
      const { reason } = this.#requireValid();
      if (kind === "complete" && (reason === "cancelled" || reason === "timeout")) {
        throw new StoppedError(`The run cannot complete: ${reason}.`);
      }
      if (!statements.length) throw new Error("The job is not transactional. Set `transactional`.");
      await send(transaction, statements);
      this.#requireValid();
    } catch (error) {
      // A caller that ignores the error must not be able to commit.
      await send(transaction, abort).catch(() => {});
      throw error;
    }
  }

  #requireValid() {
    if (this.remaining() > 0 && this.#reply) return this.#reply;
    throw new StoppedError(`The lease of token ${this.token} has ended.`);
  }

  /** For the heartbeat. Null ends the leadership. @param {?Reply} reply */
  _renew(reply) {
    if (this.remaining() > 0) this.#reply = reply?.token === this.token ? reply : null;
    if (this.#reply?.state !== "leading") this.#stop.abort();
  }
}

/** The transactional runs that have not called `complete`. @type {WeakSet<Leadership>} */
const uncompleted = new WeakSet();

/** One attempt of a job. All attempts of a run have the same `idempotencyKey`. */
export class Run extends Leadership {
  /** @param {Reply} reply @param {AbortSignal} cancelled */
  constructor(reply, cancelled) {
    super(reply, cancelled);
    this.job = reply.run.job;
    this.scheduledFor = new Date(reply.run.scheduledForMillis);
    this.attempt = reply.run.attempt;
    this.idempotencyKey = reply.run.idempotencyKey;
    this.manual = reply.run.manual;
    if (Object.values(reply.sql ?? {})[0]?.complete?.length) uncompleted.add(this);
  }

  /**
   * Records a transactional job's success in the fenced transaction. Commit afterwards.
   *
   * @param {Transaction} transaction
   */
  async complete(transaction) {
    await this._execute(transaction, "complete");
    uncompleted.delete(this);
  }
}

/** A run for your tests. It needs no agent and never waits. */
export class FakeRun extends Run {
  /** Counts the calls of `fence`. */
  fenced = 0;
  /** Set by `complete`, which requires an earlier `fence`. */
  completed = false;
  #stop;
  #sleepsLeft;
  #bypass;

  /**
   * `sleep` returns true `stopAfter` times. `fence` executes nothing unless `bypass` is set: then
   * it lets the transaction write to protected tables.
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

  /** @override @param {number} millis */
  async sleep(millis) {
    if (this.#sleepsLeft-- <= 0) this.stop();
    // An endless loop must let the test run.
    if (this.#sleepsLeft === Infinity) await super.sleep(Math.min(millis, 0));
    return !this.signal.aborted;
  }

  /** @protected @override @param {Transaction} transaction @param {"fence" | "complete"} kind */
  async _execute(transaction, kind) {
    if (!this.remaining()) throw new StoppedError(`The lease of token ${this.token} has ended.`);
    if (kind === "complete") {
      if (!this.fenced) throw new Error("The transaction is not fenced. Call fence first.");
      this.completed = true;
    } else {
      this.fenced++;
      if (this.#bypass) await send(transaction, ["SET LOCAL incumbent.bypass = on"]);
    }
  }
}

/** A leadership for your tests, with the controls of a FakeRun. */
export class FakeLeadership extends FakeRun {}

/** One registration with the agent. */
class Candidacy {
  /** What to report about the newest grant, which a worker may not have seen. @type {Outcome} */
  outcome = {};
  #http;
  #path;
  #reply;
  #signal;
  #token = 0;
  #isOldAgent = false;
  #endGrant = () => {};

  /** @param {Http} http @param {Reply} reply @param {AbortSignal} signal */
  constructor(http, reply, signal) {
    this.#http = http;
    this.#path = `/candidacies/${reply.id}`;
    this.#reply = reply;
    this.#signal = signal;
  }

  /** @param {Http} http @param {string} path @param {object} request @param {AbortSignal} signal */
  static async register(http, path, request, signal) {
    const body = { ...request, requestId: crypto.randomUUID() };
    return new Candidacy(http, await http.retry(path, body, signal), signal);
  }

  /** @param {Http} http @param {Campaign} campaign @param {AbortSignal} signal */
  static async campaign(http, campaign, signal) {
    try {
      return await this.register(http, "/candidacies", { ...campaign, announce: true }, signal);
    } catch (error) {
      if (!(error instanceof AgentError && error.status === 400)) throw error;
      // An agent of an earlier version rejects the fields that it does not know.
      const candidacy = await this.register(http, "/candidacies", campaign, signal);
      candidacy.#isOldAgent = true;
      return candidacy;
    }
  }

  /**
   * Returns a grant that is renewed until `confirm` or `leave`, or null if the candidacy has ended.
   *
   * @template {Leadership} T
   * @param {new (reply: Reply, cancelled: AbortSignal) => T} Grant
   * @param {() => void} [onHung] called if the work continues long after its lease has ended
   */
  async awaitGrant(Grant, onHung) {
    let reply = this.#reply;
    try {
      for (const warn = warner(); reply.state !== "lost" && !(reply.token > this.#token);) {
        warn(reply.problem);
        const path = `${this.#path}?while=${reply.state}&waitMillis=10000`;
        reply = await this.#http.retry(path, null, this.#signal);
      }
    } catch (error) {
      if (error instanceof AgentError && error.status === 404) return null;
      throw error;
    }
    if (reply.reason === "rejected") throw new AgentError(400, String(reply.problem));
    if (reply.state === "lost") return null;
    const leadership = new Grant(reply, this.#signal);
    const held = new AbortController();
    this.#token = reply.token;
    this.#endGrant = () => {
      leadership._renew(null);
      held.abort();
    };
    void this.#heartbeat(leadership, held.signal).then(async () => {
      await sleep(HUNG_MILLIS, held.signal);
      if (!held.signal.aborted) onHung?.();
    });
    return leadership;
  }

  /** Reports a run's end, and returns whether the candidacy continues. @param {Run} run */
  async confirm(run) {
    this.outcome.token = run.token;
    const left = Math.ceil(run.remaining());
    if (this.#signal.aborted || !left) return false;
    this.#endGrant();
    try {
      const valid = AbortSignal.timeout(left);
      this.#reply = await this.#http.retry(`${this.#path}/stopped`, this.outcome, valid);
      this.outcome = { declined: true };
      return true;
    } catch {
      return false;
    }
  }

  /** Confirms that no work runs. If this fails twice, the successor waits for the lease instead. */
  async leave() {
    this.#endGrant();
    const body = { stopped: true, ...(this.#isOldAgent ? {} : this.outcome) };
    const leave = () => this.#http.call(`${this.#path}/leave`, body, 2000);
    await leave()
      .catch(leave)
      .catch(() => {});
  }

  /**
   * Continues while the work is stopping. No wait in it outlasts the validity.
   *
   * @param {Leadership} leadership @param {AbortSignal} ended
   */
  async #heartbeat(leadership, ended) {
    const warn = warner();
    for (let state = "leading", left; (left = leadership.remaining()) > 0;) {
      const query = `?while=${state}&waitMillis=${Math.min(Math.floor(left / 3), 10000)}`;
      try {
        const reply = await this.#http.call(this.#path + query, null, left * 0.75, ended);
        leadership._renew(reply);
        state = reply.state;
        warn(reply.problem);
      } catch (error) {
        if (ended.aborted) return;
        if (!(error instanceof AgentError && error.isTemporary)) leadership._renew(null);
        warn(String(error));
        await sleep(Math.min(RETRY_MILLIS, leadership.remaining()), ended);
      }
    }
  }
}

class Http {
  #url;
  /** @type {Record<string, string>} */
  #headers = { "Content-Type": "application/json" };

  /** @param {string} url @param {string} token */
  constructor(url, token) {
    if (!/^https?:\/\/[^@/]+(\/|$)/i.test(url)) {
      throw new TypeError("The agent's URL is not a plain HTTP URL. Write it as http://HOST:PORT.");
    }
    if (/\p{Cc}/u.test(token.trim())) {
      throw new TypeError("The agent's token has a control character. Use a single line.");
    }
    this.#url = new URL("v1", url.replace(/\/?$/, "/")).href;
    if (token) this.#headers["Authorization"] = `Bearer ${token.trim()}`;
  }

  /** @param {string} path @param {?object} body @param {AbortSignal} signal */
  async retry(path, body, signal) {
    for (const warn = warner(); ; await sleep(RETRY_MILLIS, signal)) {
      try {
        return await this.call(path, body, 20000, signal);
      } catch (error) {
        if (signal.aborted || !(error instanceof AgentError && error.isTemporary)) throw error;
        warn(error.message);
      }
    }
  }

  /**
   * @param {string} path @param {?object} body @param {number} millis @param {AbortSignal} [signal]
   * @returns {Promise<Reply>}
   */
  async call(path, body, millis, signal) {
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
      if (!response.ok) throw new AgentError(response.status, messageOf(text));
      return { ...JSON.parse(text), ...clocks };
    } catch (error) {
      signal?.throwIfAborted();
      if (error instanceof AgentError) throw error;
      throw new AgentError(0, `no reply from the agent: ${describe(error)}`);
    } finally {
      clearTimeout(timer);
      signal?.removeEventListener("abort", abort);
    }
  }
}

/**
 * @template {Leadership} T
 * @param {string} label @param {T} leadership @param {(leadership: T) => unknown} work
 * @returns {Promise<Outcome>}
 */
async function supervise(label, leadership, work) {
  const ended = new AbortController();
  leadership.signal.addEventListener("abort", async () => {
    await sleep(HUNG_MILLIS, ended.signal);
    if (ended.signal.aborted) return;
    console.warn(`incumbent: the ${label} was asked to stop, and is still running`);
  });
  try {
    if (/Generator/.test(Object.prototype.toString.call(await work(leadership)))) {
      throw new TypeError("The function returned a generator, which has not run.");
    }
    if (uncompleted.has(leadership)) {
      leadership.signal.throwIfAborted();
      throw new Error(
        "The transactional job returned without a successful call of `complete`. " +
          "A retry repeats whatever it has committed.",
      );
    }
    return leadership instanceof Run ? { returned: true } : {};
  } catch (error) {
    const outcome = failure(leadership, error);
    if (outcome.error || !["AbortError", "StoppedError"].includes(Object(error).name)) {
      console.error(`incumbent: the ${label} failed:`, error);
    }
    return outcome;
  } finally {
    ended.abort();
  }
}

/**
 * Work that was asked to stop is interrupted, and has not failed.
 *
 * @param {Leadership} leadership @param {unknown} error @returns {Outcome}
 */
function failure(leadership, error) {
  if (leadership.signal.aborted) return {};
  return { error: /^.{1,500}/u.exec(describe(error))?.[0] ?? "an error without a message" };
}

/**
 * Never throws. A failed connection has its reason only in `cause` or `errors`.
 *
 * @param {unknown} error
 */
function describe(error) {
  try {
    const cause = Object(error).cause ?? Object(error).errors?.[0];
    const reason = cause?.errors?.[0] ?? cause;
    const text = `${error}` === "[object Object]" ? JSON.stringify(error) : `${error}`;
    return (reason ? `${text} (${reason})` : text).trim();
  } catch {
    return "";
  }
}

/** @param {Transaction} transaction @param {string[]} statements */
async function send(transaction, statements) {
  // One call each: that is how the database detects autocommit.
  for (const sql of statements) {
    const result = typeof transaction === "function" ? transaction(sql) : transaction.query(sql);
    if (typeof result?.then !== "function") {
      throw new TypeError("The query returned no promise. Use your driver's promise API.");
    }
    await result;
  }
}

/** @param {string} body @returns {string} */
function messageOf(body) {
  try {
    return JSON.parse(body).error.message ?? body;
  } catch {
    return body.trim(); // A proxy may have replied.
  }
}

/** @param {number} last */
function nextBackoff(last) {
  return Math.min(2 * last || MIN_BACKOFF_MILLIS, MAX_BACKOFF_MILLIS);
}

/** Ends early at the signal. @param {number} millis @param {AbortSignal} signal */
async function sleep(millis, signal) {
  if (signal.aborted) return;
  await new Promise((resolve) => {
    const wake = () => {
      clearTimeout(timer);
      signal.removeEventListener("abort", wake);
      resolve(undefined);
    };
    const timer = setTimeout(wake, millis);
    signal.addEventListener("abort", wake);
  });
}

/** Returns a function that logs a problem unless it repeats the last one. */
function warner() {
  /** @type {?string} */
  let last = null;
  return (/** @type {?string} */ problem) => {
    if (problem && problem !== last) console.warn(`incumbent: ${problem}`);
    last = problem;
  };
}
