import { CALL_TIMEOUT_MILLIS, HEALTH_PATH, Http, MAX_WAIT_MILLIS } from "./http.mjs";
import { Log } from "./log.mjs";
import { leadOnce, serve } from "./service.mjs";
import { failure } from "./supervise.mjs";
import { MIN_BACKOFF_MILLIS, nextBackoff, sleep } from "./time.mjs";
import { JobWorker } from "./worker.mjs";

/** @import { Leadership, Run } from "./leadership.mjs" */
/** @import { AgentOptions, Campaign, Job } from "./types.mjs" */

/** Leaves a job 2 s of the agent's default grace to stop in. */
const DEFAULT_SHUTDOWN_TIMEOUT_MILLIS = 8000;
const MAX_SHUTDOWN_TIMEOUT_MILLIS = 24 * 60 * 60 * 1000;
const PING_TIMEOUT_MILLIS = 5000;

/** A signal to a process group arrives twice if a launcher, such as npm, also forwards it. */
const SAME_SIGNAL_MILLIS = 1000;

/** An agent, and the services and jobs that this process runs through it. */
export class Agent {
  #http;
  #log;
  #shutdownTimeoutMillis;
  /** @type {Map<string, (signal: AbortSignal) => Promise<void>>} */
  #tasks = new Map();
  /** @type {?AbortController} */
  #running = null;
  /** @type {Promise<unknown>} */
  #ended = Promise.resolve();

  /**
   * @param {AgentOptions | string} [options] or only the URL
   * @param {string} [token] for use with a URL
   */
  constructor(options, token) {
    const given =
      typeof options === "string" || options instanceof URL ? { url: `${options}` } : options;
    const {
      url,
      token: tokenOption,
      logger,
      shutdownTimeoutMillis = DEFAULT_SHUTDOWN_TIMEOUT_MILLIS,
      ...unknown
    } = given || {};
    if (Object.keys(unknown).length) {
      throw new TypeError(
        `The Agent has no option ${Object.keys(unknown).join(" or ")}. ` +
          "Use url, token, logger or shutdownTimeoutMillis.",
      );
    }
    if (!(shutdownTimeoutMillis >= 0 && shutdownTimeoutMillis <= MAX_SHUTDOWN_TIMEOUT_MILLIS)) {
      throw new RangeError("shutdownTimeoutMillis is out of range. Use 0 to 86400000 (1 day).");
    }
    this.#shutdownTimeoutMillis = Number(shutdownTimeoutMillis);
    this.#log = new Log(logger);
    this.#http = new Http(
      url || process.env["INCUMBENT_AGENT"] || "http://127.0.0.1:7460",
      token || tokenOption || process.env["INCUMBENT_AGENT_TOKEN"] || "",
      this.#log,
    );
  }

  /**
   * Registers a function that runs whenever this process leads the election. Returning ends the
   * leadership, so wait with `leadership.sleep`, and leave nothing running. If it throws, the error
   * is reported. Either way, the process campaigns again after a backoff.
   *
   * The backoff grows from 1 s to 1 min. If the work was asked to stop, its error is at most a
   * warning. If it still runs 5 s after that request, a warning is logged, and it keeps the
   * leadership until it returns. While the agent is down, the library logs that every minute, and
   * retries. It registers again with an agent that has restarted.
   *
   * @param {Campaign} campaign
   * @param {(leadership: Leadership) => unknown} work
   */
  service(campaign, work) {
    const connection = this.#connect(`service ${campaign.election}`);
    this.#register(connection.label, work, (signal) => serve(connection, campaign, signal, work));
  }

  /**
   * Registers a function that one process runs for each scheduled time. Returning means success,
   * unless its signal has been aborted: the run is then cut short. A transactional job succeeds
   * only by committing after `complete`. Any other job is repeated after an error, or after it was
   * cut short, only if it sets `maxAttempts` or `backoffMillis`; `onUnknownOutcome: "run-again"`
   * covers the latter.
   *
   * @param {Job} job
   * @param {(run: Run) => unknown} work
   */
  job(job, work) {
    const connection = this.#connect(`job ${job.job}`);
    const worker = new JobWorker(connection, job, work, this.#shutdownTimeoutMillis);
    this.#register(connection.label, work, (signal) => worker.run(signal));
  }

  /**
   * Runs the services and jobs until SIGTERM, SIGINT or `stop`, and waits for their end. Throws an
   * AgentError if the agent rejects one. While it waits, another signal is ignored for a second,
   * and has its usual effect after that.
   */
  async run() {
    /** @type {unknown} */
    let rejection;
    /** @type {NodeJS.Timeout | undefined} */
    let timer;
    const restore = () => {
      clearTimeout(timer);
      process.off("SIGTERM", stop).off("SIGINT", stop);
    };
    const stop = () => {
      if (timer) return;
      timer = setTimeout(restore, SAME_SIGNAL_MILLIS);
      void this.stop();
    };
    this.#start((error) => {
      rejection ??= error;
      void this.stop();
    });
    process.on("SIGTERM", stop).on("SIGINT", stop);
    await this.#ended.finally(restore);
    if (rejection) throw rejection;
  }

  /** Runs the services and jobs in the background until `stop`. It logs and retries rejections. */
  start() {
    if (!this.#running) this.#start();
  }

  /**
   * Asks services to stop now, and running jobs after the shutdown timeout. Waits until all work
   * has ended or was left behind, so the work itself must not await this.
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
   * If it returns, and was not asked to stop, the work is finished, and monitoring expects no
   * leader. So use `service` for a service. With `asLock`, monitoring expects no standby, and no
   * leader after a failure either.
   *
   * @template T
   * @param {Campaign & {asLock?: boolean}} options
   * @param {(leadership: Leadership) => Promise<T>} work
   * @param {AbortSignal} signal cancels the wait, or asks the work to stop
   * @returns {Promise<T>}
   */
  lead(options, work, signal = new AbortController().signal) {
    const { asLock, ...campaign } = options;
    /** @type {Record<string, string>} */
    const headers = asLock ? { "Incumbent-Lock": "true" } : {};
    const connection = { ...this.#connect(`service ${campaign.election}`), headers };
    return leadOnce(connection, campaign, signal, async (leadership, candidacy) => {
      try {
        const result = await work(leadership);
        const { token } = leadership;
        if (!leadership.signal.aborted) candidacy.outcome = { returned: true, token };
        return result;
      } catch (error) {
        candidacy.outcome = failure(leadership, error);
        throw error;
      }
    });
  }

  /**
   * The leader, or null. Waits up to 10 s while its token is `whileToken` (0: no leader).
   *
   * @param {string} election
   * @param {number} [whileToken]
   * @param {AbortSignal} [signal]
   */
  async leader(election, whileToken, signal) {
    const query =
      whileToken === undefined ? "" : `?while=${whileToken}&waitMillis=${MAX_WAIT_MILLIS}`;
    const path = `/elections/${encodeURIComponent(election)}${query}`;
    return (await this.#http.call(path, null, CALL_TIMEOUT_MILLIS, signal)).leader;
  }

  /**
   * Throws an AgentError unless the agent answers within 5 s. Use it in a probe. It checks neither
   * the token nor the coordinator.
   *
   * @param {AbortSignal} [signal]
   */
  async ping(signal) {
    await this.#http.call(HEALTH_PATH, null, PING_TIMEOUT_MILLIS, signal);
  }

  /** @param {string} label */
  #connect(label) {
    return { http: this.#http, log: this.#log, label };
  }

  /**
   * @param {string} label
   * @param {unknown} work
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

  /** @param {(error: unknown) => void} [onRejection] */
  #start(onRejection) {
    if (this.#running) throw new Error("The agent has already started. Call either start or run.");
    if (!this.#tasks.size) throw new Error("No service or job is registered. Register them first.");
    this.#running = new AbortController();
    const { signal } = this.#running;
    const tasks = [...this.#tasks].map(async ([label, task]) => {
      for (let backoff = MIN_BACKOFF_MILLIS; !signal.aborted; backoff = nextBackoff(backoff)) {
        try {
          await task(signal);
        } catch (error) {
          if (signal.aborted) return;
          this.#log.error(`the ${label} was rejected: ${error}`);
          onRejection?.(error);
        }
        await sleep(backoff, signal);
      }
    });
    this.#ended = Promise.all([this.#ended, ...tasks]);
  }
}
