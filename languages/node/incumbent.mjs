// Leader election with fencing tokens, and scheduled jobs, through `incumbent agent`.
//
// This file needs only Node.js 26 or later, so you can copy it instead of installing the package.
// See docs/guides/other-languages.md. It is generated from src/ by `npm run bundle`: do not edit it.

import * as http from "node:http";
import * as https from "node:https";
import { format } from "node:util";
import { homedir } from "node:os";
import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { text as readText } from "node:stream/consumers";

/**
 * @typedef {object} AgentOptions
 * @property {string | undefined} [url] by default $INCUMBENT_AGENT, or else
 *   http://127.0.0.1:7460
 * @property {string | undefined} [token] the content of its --token-file, by default
 *   $INCUMBENT_AGENT_TOKEN, or else on loopback the token in ~/.incumbent/agent-PORT.token
 * @property {Logger | undefined} [logger] by default the console
 * @property {number | undefined} [shutdownTimeoutMillis] how long a running job may continue after
 *   `stop` or SIGTERM before its signal is aborted: 0 to 1 day, by default 8 s
 */

/**
 * @typedef {object} Logger
 * @property {(message: string) => unknown} warn
 * @property {(message: string) => unknown} error
 */

/**
 * @typedef {object} Campaign
 * @property {string} election
 * @property {string | undefined} [name]
 * @property {string | undefined} [metadata]
 * @property {number | undefined} [priority]
 * @property {number | undefined} [preferAfterMillis] take over from a lower priority after
 *   campaigning so long
 * @property {number | undefined} [preferIntervalMillis] and after seeing that leader so long; by
 *   default 5 min
 * @property {string[] | undefined} [fences]
 * @property {boolean | undefined} [allEffectsFenced]
 */

/**
 * @typedef {object} Job
 * @property {string} job
 * @property {string | undefined} [cron] without it, the job runs only on request
 * @property {string | undefined} [zone] required with `cron`
 * @property {boolean | undefined} [adjustForDst]
 * @property {boolean | undefined} [transactional]
 * @property {boolean | undefined} [allEffectsFenced]
 * @property {string | undefined} [database] the name of one of the agent's fences
 * @property {number | undefined} [catchUp]
 * @property {number | undefined} [maxAttempts]
 * @property {number | undefined} [backoffMillis]
 * @property {number | undefined} [timeoutMillis]
 * @property {number | undefined} [skipAfterMillis]
 * @property {"run-again" | "skip" | "run-again-if-safe" | undefined} [onUnknownOutcome]
 * @property {string | undefined} [name] of this worker
 */

/**
 * @typedef {object} Leader
 * @property {string} candidate
 * @property {number} token
 * @property {string} [metadata]
 */

/** @typedef {(sql: string) => PromiseLike<unknown>} Query */

/**
 * A function that executes one statement, or the open transaction of (in this order) node-postgres,
 * mysql2/promise or TypeORM; mysql2; Prisma; Drizzle; Kysely; Sequelize; Knex; postgres.js.
 *
 * @typedef {Query
 *   | {query: Query}
 *   | {promise(): {query: Query}}
 *   | {$executeRawUnsafe: Query}
 *   | {execute: Query, rollback: Function}
 *   | {executeQuery: Function, isTransaction: boolean}
 *   | {afterCommit: Function}
 *   | {raw: Function, commit: Function}
 *   | {unsafe: Query}} Transaction
 */

/**
 * A connection or a pool of node-postgres or mysql2.
 *
 * @typedef {{query: Function, end: Function} | {query: Function, release: Function}} Database
 */

/**
 * The connection that `transaction` passes to its work, always with the promise API.
 *
 * @template D
 * @typedef {D extends {promise(): infer P} ? ConnectionOf<P>
 *   : D extends {getConnection(): Promise<infer C>} ? C
 *   : D extends {totalCount: number, connect(): Promise<infer C>, connect(done: never): void} ? C
 *   : D} ConnectionOf
 */

/**
 * What a confirmation reports about the work.
 *
 * @typedef {object} Outcome
 * @property {number} [token]
 * @property {boolean} [returned]
 * @property {boolean} [declined]
 * @property {string} [error]
 */

/**
 * @typedef {object} Statements
 * @property {string} [dialect]
 * @property {string[]} fence
 * @property {string[]} complete
 * @property {string[]} [abort]
 * @property {string[]} [abortPrepared]
 */

/**
 * The agent's view of a candidacy or an election. See docs/reference/agent.md.
 *
 * @typedef {object} Reply
 * @property {string} id
 * @property {string} state
 * @property {?string} reason
 * @property {?string} problem
 * @property {number} token
 * @property {string} grant
 * @property {number} validMillis
 * @property {number} maxWallGainMillis
 * @property {?Leader} leader
 * @property {Record<string, Statements>} [sql]
 * @property {{job: string, scheduledForMillis: number, attempt: number, idempotencyKey: string,
 *   manual: boolean}} run
 * @property {number} sent the monotonic time of the request, from which the validity counts
 * @property {number} sentWall its wall-clock time
 */

const MAX_CAUSE_DEPTH = 10;

/** Where Prisma's text continues with PostgreSQL's detail, which quotes rows. */
const PRISMA_DETAIL = /\n(?:DETAIL|HINT):|, detail: Some\(|(?<=\))=\(|(?<=Failing row) contains/;

/** A failed call. `status` is the HTTP status, or 0 if there was no reply. */
export class AgentError extends Error {
  /**
   * @param {number} status
   * @param {string} message
   */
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

/**
 * Returns one line with the error and its root cause, and never throws. Later lines of a message
 * are left out, because they often contain a row or the parameters of a query.
 *
 * @param {unknown} error
 * @param {number} [limit] the maximum length
 * @param {(text: string) => string} [filter] applied to each part before it is shortened
 */
function describe(error, limit = 500, filter = String) {
  try {
    const text = `${error}` === "[object Object]" ? JSON.stringify(error) : `${error}`;
    const line = filter(firstLine(text));
    const shortened = abbreviate(line, limit);
    const cause = filter(findCause(error) ?? "");
    if (!cause || shortened.includes(cause.replace(/^\w*error: /i, ""))) return shortened;
    const suffix = ` (${abbreviate(cause, limit * 0.75)})`;
    return abbreviate(line, limit - suffix.length) + suffix;
  } catch {
    return "";
  }
}

/**
 * @param {any} error
 * @returns {string | undefined}
 */
function findCause(error) {
  let root = error;
  for (let depth = 0; depth < MAX_CAUSE_DEPTH; depth++) {
    // Sequelize has the driver's error in `original`, and a failed connection has it in `errors`.
    const cause = root?.cause ?? root?.original ?? root?.errors?.[0];
    if (!cause || (typeof cause !== "string" && typeof cause.message !== "string")) break;
    root = cause;
  }
  const message = `${root?.message ?? root}`.trim();
  // Prisma starts with the call and its source code.
  if (`${root?.name}`.startsWith("PrismaClient")) {
    return message.split(PRISMA_DETAIL)[0]?.split("\n").at(-1)?.trim();
  }
  // Knex puts the lines of the statement in front of the driver's message.
  const isFromDriver = root?.code && (root.severity || root.sqlMessage);
  const afterStatement =
    isFromDriver && /\n[^]* - (.+)/.exec(message.split(" - detail: ")[0] ?? "");
  if (afterStatement) return afterStatement[1];
  if (root === error) return undefined;
  return firstLine(`${root}` === "[object Object]" ? message : `${root}`);
}

/**
 * Skips the line feed with which a message may start, after the name of its class.
 *
 * @param {string} text
 */
function firstLine(text) {
  const joined = text.trim().replace(/^(\w+:)\s+/, "$1 ");
  return /^.*/.exec(joined)?.[0].trim() ?? "";
}

/**
 * Removes the middle, because the cause is usually at the end.
 *
 * @param {string} text
 * @param {number} limit
 */
function abbreviate(text, limit) {
  const characters = [...text];
  if (characters.length <= limit) return text;
  const half = Math.floor((limit - 1) / 2);
  return [...characters.slice(0, half), "…", ...characters.slice(-half)].join("");
}

const RETRY_MILLIS = 250;
const MIN_BACKOFF_MILLIS = 1000;
const MAX_BACKOFF_MILLIS = 60000;

/** How long work may ignore a stop, or the end of its lease, before that is logged. */
const HUNG_MILLIS = 5000;

/** @param {number} last */
function nextBackoff(last) {
  return Math.min(2 * last || MIN_BACKOFF_MILLIS, MAX_BACKOFF_MILLIS);
}

/**
 * Ends early at the signal.
 *
 * @param {number} millis
 * @param {AbortSignal} signal
 */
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

const MAX_WAIT_MILLIS = 10000;
const CALL_TIMEOUT_MILLIS = 20000;

/** It is outside the versioned API, and its reply is not JSON. */
const HEALTH_PATH = "/health";

const IDLE_CONNECTION_MILLIS = 4000;
const LOOPBACK = /^((.+\.)?localhost\.?|127(\.\d+){3}|0\.0\.0\.0|\[::1?\]|\[::ffff:7f..:.+\])$/;

/** The names that need no DNS, which could point elsewhere. */
const LITERAL_LOOPBACK = /^(localhost|127(\.\d+){3}|\[::1\])$/;

/**
 * @callback Sender
 * @param {string} url
 * @param {{method?: string, body?: string, headers: Record<string, string>, signal: AbortSignal}} request
 * @returns {Promise<{status: number, text: string}>}
 */

/** Calls the agent's API. */
class Http {
  #url;
  #log;
  #send;
  #token;

  /**
   * @param {string} url
   * @param {string} token
   * @param {Log} log
   */
  constructor(url, token, log) {
    if (!/^https?:\/\/[^@/]+(\/|$)/i.test(url)) {
      throw new TypeError("The agent's URL is not a plain HTTP URL. Write it as http://HOST:PORT.");
    }
    if (/\p{Cc}/u.test(token.trim())) {
      throw new TypeError("The agent's token has a control character. Use a single line.");
    }
    this.#url = new URL(".", url.replace(/\/?$/, "/")).href.slice(0, -1);
    this.#log = log;
    const { hostname, port } = new URL(url);
    this.#send = LOOPBACK.test(hostname) ? directSender(url) : sendWithFetch;
    const hasDefault = !token && LITERAL_LOOPBACK.test(hostname);
    this.#token = hasDefault ? () => readDefaultToken(port || "80") : () => token.trim();
  }

  /**
   * Repeats a call until it succeeds or is rejected.
   *
   * @param {string} path
   * @param {?object} body
   * @param {AbortSignal} signal
   * @param {Record<string, string>} [headers]
   */
  async retry(path, body, signal, headers) {
    for (;;) {
      try {
        return await this.call(path, body, CALL_TIMEOUT_MILLIS, signal, headers);
      } catch (error) {
        if (signal.aborted || !(error instanceof AgentError && error.isTemporary)) throw error;
        this.#log.warnUnlessRecent(error.message);
      }
      await sleep(RETRY_MILLIS, signal);
    }
  }

  /**
   * Sends a POST, or a GET if `body` is null.
   *
   * @param {string} path
   * @param {?object} body
   * @param {number} millis
   * @param {AbortSignal} [signal]
   * @param {Record<string, string>} [headers]
   * @returns {Promise<Reply>}
   */
  async call(path, body, millis, signal, headers) {
    signal?.throwIfAborted();
    const isApi = path !== HEALTH_PATH;
    const call = new AbortController();
    const abort = () => call.abort();
    const timer = setTimeout(abort, millis);
    signal?.addEventListener("abort", abort);
    const request = body ? { method: "POST", body: JSON.stringify(body) } : {};
    const token = this.#token();
    /** @type {Record<string, string>} */
    const authorization = token ? { Authorization: `Bearer ${token}` } : {};
    const clocks = { sent: performance.now(), sentWall: Date.now() };
    try {
      const options = {
        ...request,
        headers: { "Content-Type": "application/json", ...authorization, ...headers },
        signal: call.signal,
      };
      const { status, text } = await this.#send(this.#url + (isApi ? "/v1" : "") + path, options);
      if (status === 401 && token !== this.#token()) {
        // The agent has just created its token.
        return await this.call(path, body, millis, signal, headers);
      }
      if (status < 200 || status > 299) throw new AgentError(status, messageOf(text));
      return { ...(isApi ? JSON.parse(text) : {}), ...clocks };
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
 * Reads the file for each call, because the agent may start after this process. It blocks, because
 * a heartbeat must not wait behind the application's work in the thread pool.
 *
 * @param {string} port
 */
function readDefaultToken(port) {
  try {
    const token = readFileSync(`${homedir()}/.incumbent/agent-${port}.token`, "utf8").trim();
    return /^[!-~]+$/.test(token) ? token : "";
  } catch {
    return "";
  }
}

/** @type {Sender} */
async function sendWithFetch(url, request) {
  const response = await fetch(url, request);
  return { status: response.status, text: await response.text() };
}

/**
 * Uses connections of its own. `fetch` and the global agent would send calls to loopback through
 * the proxy of the environment, which cannot reach this host's agent.
 *
 * @param {string} base
 * @returns {Sender}
 */
function directSender(base) {
  const protocol = new URL(base).protocol === "https:" ? https : http;
  const agent = new protocol.Agent({ keepAlive: true, timeout: IDLE_CONNECTION_MILLIS });
  return async (url, { body, ...options }) => {
    /** @type {http.IncomingMessage} */
    const response = await new Promise((resolve, reject) => {
      protocol
        .request(url, { ...options, agent }, resolve)
        .on("error", reject)
        .end(body);
    });
    return { status: response.statusCode ?? 0, text: await readText(response) };
  };
}

/**
 * @param {string} body
 * @returns {string}
 */
function messageOf(body) {
  try {
    return JSON.parse(body).error.message ?? body;
  } catch {
    return body.trim(); // A proxy may have replied.
  }
}

const QUIET_MILLIS = 60_000;

/** Writes to the application's logger, whose failure must not stop a heartbeat or a report. */
class Log {
  #logger;
  /** When each recent problem was logged. @type {Map<string, number>} */
  #recent = new Map();

  /** @param {Logger} logger */
  constructor(logger = console) {
    if (typeof logger?.warn !== "function" || typeof logger.error !== "function") {
      throw new TypeError("The logger lacks `warn` or `error`. Pass an object like the console.");
    }
    this.#logger = logger;
  }

  /**
   * @param {string} message
   * @param {unknown[]} details
   */
  warn(message, ...details) {
    this.#write("warn", message, details);
  }

  /**
   * @param {string} message
   * @param {unknown[]} details
   */
  error(message, ...details) {
    this.#write("error", message, details);
  }

  /** Returns a function that logs a problem unless it repeats the last one, or a recent one. */
  problems() {
    /** @type {?string} */
    let last = null;
    return (/** @type {?string} */ problem) => {
      if (problem && problem !== last) this.warnUnlessRecent(problem);
      last = problem;
    };
  }

  /**
   * Logs a problem once a minute, although every service and job hears of it.
   *
   * @param {string} problem
   */
  warnUnlessRecent(problem) {
    const now = performance.now();
    for (const [text, logged] of this.#recent) {
      if (now - logged >= QUIET_MILLIS) this.#recent.delete(text);
    }
    if (this.#recent.has(problem)) return;
    this.#recent.set(problem, now);
    this.warn(problem);
  }

  /**
   * @param {"warn" | "error"} level
   * @param {string} message
   * @param {unknown[]} details
   */
  #write(level, message, details) {
    // One string, because loggers disagree about further arguments.
    const write = () => this.#logger[level](format("incumbent: %s", message, ...details));
    Promise.try(write).catch(() => {}); // There is nowhere else to report a failure.
  }
}

const BLOCKED =
  "no heartbeat reached the agent in time, probably because the event loop was blocked or the " +
  "process was paused. Move blocking code, such as execSync, to a worker thread or an " +
  "asynchronous call, or raise the agent's --ttl";

/**
 * Renews one grant while its work runs. The heartbeats stay on the event loop on purpose: from a
 * worker thread, they would let an endless loop hold the grant for ever.
 */
class Lease {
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

const LEAVE_TIMEOUT_MILLIS = 2000;
const MAX_LOG_DELAY_MILLIS = 1000;

/**
 * What one service or job needs to reach the agent.
 *
 * @typedef {object} Connection
 * @property {Http} http
 * @property {Log} log
 * @property {string} label such as "job invoice"
 * @property {Record<string, string>} [headers] of its registration
 */

/** One registration with the agent. */
class Candidacy {
  /** What to report about the newest grant, which a worker may not have seen. @type {Outcome} */
  outcome = {};
  #connection;
  #path;
  #reply;
  #signal;
  #token = 0;
  /** @type {Lease | undefined} */
  #lease;
  /** @type {(() => void) | undefined} */
  #writePendingLog;

  /**
   * @param {Connection} connection
   * @param {Reply} reply
   * @param {AbortSignal} signal
   */
  constructor(connection, reply, signal) {
    this.#connection = connection;
    this.#path = `/candidacies/${reply.id}`;
    this.#reply = reply;
    this.#signal = signal;
  }

  /**
   * @param {Connection} connection
   * @param {string} path
   * @param {object} request
   * @param {AbortSignal} signal
   */
  static async register(connection, path, request, signal) {
    const body = { ...request, requestId: randomUUID() };
    const reply = await connection.http.retry(path, body, signal, connection.headers);
    return new Candidacy(connection, reply, signal);
  }

  /**
   * @param {Connection} connection
   * @param {Campaign} campaign
   * @param {AbortSignal} signal
   */
  static async campaign(connection, campaign, signal) {
    return await this.register(connection, "/candidacies", { ...campaign, announce: true }, signal);
  }

  /**
   * Returns a grant that is renewed until `confirm` or `leave`, or null if the candidacy has ended.
   *
   * @template {Leadership} T
   * @param {new (reply: Reply, cancelled: AbortSignal, log: Log) => T} Grant
   * @param {AbortSignal} cancelled asks the work to stop
   * @param {() => void} [onHung] called if the work continues long after its lease has ended
   * @param {() => void} [onShutdown] called instead of stopping the work if the agent shuts down
   */
  async awaitGrant(Grant, cancelled, onHung, onShutdown) {
    const { http, log } = this.#connection;
    const logProblem = log.problems();
    let reply = this.#reply;
    try {
      while (reply.state !== "lost" && !(reply.token > this.#token)) {
        logProblem(reply.problem);
        const path = `${this.#path}?while=${reply.state}&waitMillis=${MAX_WAIT_MILLIS}`;
        reply = await http.retry(path, null, this.#signal);
      }
    } catch (error) {
      if (error instanceof AgentError && error.status === 404) return null;
      throw error;
    }
    if (reply.reason === "rejected") throw new AgentError(400, String(reply.problem));
    if (reply.state === "lost") return null;
    const leadership = new Grant(reply, cancelled, log);
    this.#token = reply.token;
    this.#lease = new Lease(this.#connection, this.#path, leadership, onHung, onShutdown);
    return leadership;
  }

  /**
   * Logs how the work ended once the agent knows it, because a logger can block the event loop.
   *
   * @param {() => void} write
   */
  logAfterReport(write) {
    const writeOnce = () => {
      clearTimeout(timer);
      this.#writePendingLog = undefined;
      write();
    };
    const timer = setTimeout(writeOnce, MAX_LOG_DELAY_MILLIS);
    this.#writePendingLog = writeOnce;
  }

  /**
   * Reports a run's end, and returns whether the candidacy continues.
   *
   * @param {Run} run
   */
  async confirm(run) {
    this.outcome.token = run.token;
    const left = Math.ceil(run.remaining());
    if (this.#signal.aborted || !left) return false;
    this.#lease?.end();
    try {
      const valid = AbortSignal.timeout(left);
      this.#reply = await this.#connection.http.retry(`${this.#path}/stopped`, this.outcome, valid);
      this.outcome = { declined: true };
      this.#writePendingLog?.();
      return true;
    } catch {
      return false;
    }
  }

  /** Confirms that no work runs. If this fails twice, the successor waits for the lease instead. */
  async leave() {
    this.#lease?.end();
    const body = { stopped: true, ...this.outcome };
    const leave = () =>
      this.#connection.http.call(`${this.#path}/leave`, body, LEAVE_TIMEOUT_MILLIS);
    await leave()
      .catch(leave)
      .catch(() => {});
    this.#writePendingLog?.();
  }
}

const MYSQL_CANNOT_PREPARE = 1295;
const MYSQL_NO_SAVEPOINT = 1305;
/** These would take a statement for their options, and resolve without executing it. */
const NOT_A_QUERY = /^bound (transaction|beginTransaction|commit|rollback|getConnection|prepare)$/;

/** @type {WeakSet<object>} */
const ourListeners = new WeakSet();

/**
 * Recognizes a library by the shape of its objects, so that we depend on none. The order matters:
 * the objects of Knex and postgres.js are functions, and several have a `query` of another kind.
 *
 * @param {any} tx
 * @returns {Query}
 */
function queryOf(tx) {
  const has = (/** @type {string} */ method) => typeof tx?.[method] === "function";
  if (has("$executeRawUnsafe")) {
    requireTransaction(!has("$connect"), "Prisma", "prisma.$transaction(async (tx) => …)");
    return (sql) => tx.$executeRawUnsafe(sql);
  }
  if (has("execute") && isDrizzle(tx)) {
    requireTransaction(has("rollback"), "Drizzle", "db.transaction(async (tx) => …)");
    return (sql) => tx.execute(sql);
  }
  if (has("executeQuery") && has("selectFrom")) {
    requireTransaction(tx.isTransaction, "Kysely", "db.transaction().execute(async (tx) => …)");
    return (sql) => {
      const query = { kind: "RawNode", sqlFragments: [sql], parameters: [] };
      return tx.executeQuery({ sql, parameters: [], query, queryId: { queryId: "incumbent" } });
    };
  }
  if (has("afterCommit") && tx.sequelize) {
    return (sql) => tx.sequelize.query(sql, { transaction: tx, type: "RAW" });
  }
  if (has("raw") && has("queryBuilder")) {
    requireTransaction(tx.isTransaction, "Knex", "knex.transaction(async (tx) => …)");
    return (sql) => tx.raw(sql);
  }
  if (isPostgresJs(tx)) {
    const isOneConnection = has("savepoint") || has("release");
    requireTransaction(isOneConnection, "postgres.js", "sql.begin(async (tx) => …)");
    return (sql) => tx.unsafe(sql);
  }
  if (typeof tx === "function" && !NOT_A_QUERY.test(tx.name)) return tx;
  // Never mysql2's `execute`: MySQL cannot prepare the fence's statements.
  if (has("query") && has("promise")) return (sql) => tx.promise().query(sql);
  if (has("query")) return (sql) => tx.query(sql);
  const kind = tx == null ? tx : `this ${tx.constructor?.name ?? "object"}`;
  throw new TypeError(
    `Incumbent cannot execute SQL through ${kind}. Pass your library's open transaction, ` +
      "or a function that executes one statement in it, such as `(sql) => tx.run(sql)`.",
  );
}

/**
 * @param {unknown} isTransaction
 * @param {string} library
 * @param {string} example
 */
function requireTransaction(isTransaction, library, example) {
  if (isTransaction) return;
  throw new TypeError(`This ${library} object is not a transaction. Pass the tx of ${example}.`);
}

/**
 * Prepares for a successor's claim, which terminates the session of a fenced transaction.
 *
 * @param {any} tx
 * @param {Log} log
 */
function prepareForTermination(tx, log) {
  if (isPgClient(tx)) listenForErrors(tx, log);
  // A pool wraps the same connection in a new promise API at each checkout.
  else if (isMysql2Connection(tx)) listenForErrors(tx.connection ?? tx, log);
  // Drizzle keeps the driver's transaction in its session.
  else rejectPostgresJs3(isDrizzle(tx) ? tx._?.session?.client : tx);
}

/**
 * An error event without a listener ends the process, and a pg.Pool listens only to idle clients.
 * The listener stays, because we do not see the end of the transaction.
 *
 * @param {any} connection
 * @param {Log} log
 */
function listenForErrors(connection, log) {
  if (typeof connection.on !== "function") return;
  // MariaDB's connector hides the same connection behind a new object at each checkout.
  const listeners = /** @type {object[]} */ (connection.listeners?.("error") ?? []);
  if (listeners.some((it) => ourListeners.has(it))) return;
  let isReported = false;
  const listener = (/** @type {unknown} */ error) => {
    if (!isReported && connection.listenerCount("error") === 1) {
      log.warn(`a database connection has ended: ${describe(error)}. Use a new connection.`);
    }
    isReported = true;
  };
  ourListeners.add(listener);
  connection.on("error", listener);
}

/**
 * Version 3 cannot be made safe from outside.
 *
 * @param {any} tx
 */
function rejectPostgresJs3(tx) {
  if (!isPostgresJs3(tx)) return;
  throw new TypeError(
    "postgres.js 3 cannot be fenced, because it continues a terminated transaction on a new " +
      "connection. Version 4 is required: run `npm install postgres@4`.",
  );
}

/**
 * Uses one call for each statement: that is how the database detects autocommit.
 *
 * @param {Query} query
 * @param {string[]} statements
 */
async function sendEach(query, statements) {
  for (const sql of statements) {
    const result = query(sql);
    if (typeof result?.then !== "function") {
      throw new TypeError("The query returned no promise. Use your driver's promise API.");
    }
    await result;
  }
}

/**
 * Keeps a caller that ignores the fence's error from committing.
 *
 * @param {Transaction} transaction
 * @param {Statements} statements
 * @param {any} cause the fence's error
 * @param {Log} log
 */
async function abortTransaction(transaction, statements, cause, log) {
  const { dialect, abort = [], abortPrepared = [] } = statements;
  const query = queryOf(transaction);
  try {
    await sendEach(query, abort.slice(0, 1)).then(
      () => sendEach(query, abort.slice(1)),
      (error) => (abortPrepared.length ? sendEach(query, abortPrepared) : Promise.reject(error)),
    );
  } catch (error) {
    // On PostgreSQL, the error is what aborts the transaction.
    if (!isMysqlDialect(dialect)) return;
    // There has never been a transaction.
    if (errnoOf(cause instanceof TypeError ? error : cause) === MYSQL_NO_SAVEPOINT) return;
    // The server may have ended the transaction already, so that later writes would autocommit.
    if (isMysql2Connection(transaction)) return transaction.destroy();
    log.error(
      `the fence failed, and its transaction could not be aborted: ${describe(error)}. ` +
        "Later writes are not fenced, so roll back.",
    );
  }
}

/**
 * Adds the remedy to the driver's error if MySQL was asked to prepare a statement.
 *
 * @param {unknown} error
 */
function explainPrepared(error) {
  if (error instanceof Error && errnoOf(error) === MYSQL_CANNOT_PREPARE) {
    error.message += ". Pass the connection to `transaction`, or call its `query`, not `execute`.";
  }
}

/** @param {string | undefined} dialect */
function isMysqlDialect(dialect) {
  return dialect === "mysql" || dialect === "mariadb";
}

/** @param {any} error */
function errnoOf(error) {
  return (error?.cause ?? error?.original ?? error)?.errno;
}

/** @param {any} tx */
function isDrizzle(tx) {
  return Boolean(tx?.constructor?.[Symbol.for("drizzle:entityKind")]);
}

/** @param {any} tx */
function isPostgresJs(tx) {
  return typeof tx === "function" && typeof tx.unsafe === "function";
}

/**
 * The driver does not expose its version. `array` only builds a parameter, and throws from 4.0.0.
 *
 * @param {any} tx
 */
function isPostgresJs3(tx) {
  try {
    return isPostgresJs(tx) && Boolean(tx.array([]));
  } catch {
    return false;
  }
}

/** @param {any} tx */
function isPgClient(tx) {
  return typeof tx?.setTypeParser === "function";
}

/**
 * @param {any} tx
 * @returns {tx is {destroy(): void, connection?: object}}
 */
function isMysql2Connection(tx) {
  return typeof tx?.destroy === "function" && typeof tx.threadId === "number";
}

/** XAER_RMFAIL and XAER_OUTSIDE. */
const XA_CANNOT_START = [1399, 1400];
/** XAER_NOTA and XA_RB…: the server has rolled back already. */
const XA_IS_OVER = [1397, 1402, 1613, 1614];
const POSTGRES_ABORTED = "25P02";

/** Selects a row if an earlier message has started the transaction, in which BEGIN only warns. */
const POSTGRES_BEGIN = "BEGIN; SELECT WHERE transaction_timestamp() <> statement_timestamp()";
/** After an ignored error, COMMIT alone would report no failure, and roll back. */
const POSTGRES_COMMIT =
  "DO $$ BEGIN IF COALESCE(current_setting('incumbent.fenced', true), '') = '' THEN RAISE " +
  "'The fenced transaction has ended early. Do not commit or roll back inside it.' " +
  "USING ERRCODE = '25P01'; END IF; END $$; COMMIT";

/** @typedef {{begin: string, commit: string[], rollback: string[]}} Script */

/**
 * MySQL and MariaDB end an ordinary transaction at DDL or a deadlock, and run later statements
 * without the fence. In an XA transaction they reject both instead. It is never prepared, so the
 * server rolls it back with its connection, and nothing needs recovery.
 *
 * @param {string | undefined} dialect a fake has none
 * @returns {Script}
 */
function scriptFor(dialect) {
  if (!dialect) return { begin: "BEGIN", commit: ["COMMIT"], rollback: ["ROLLBACK"] };
  if (!isMysqlDialect(dialect)) {
    return { begin: POSTGRES_BEGIN, commit: [POSTGRES_COMMIT], rollback: ["ROLLBACK"] };
  }
  const xid = `'incumbent-${randomUUID()}'`;
  return {
    begin: `XA START ${xid}`,
    commit: [`XA END ${xid}`, `XA COMMIT ${xid} ONE PHASE`],
    rollback: [`XA END ${xid}`, `XA ROLLBACK ${xid}`],
  };
}

/**
 * Whether `runInTransaction` accepts it.
 *
 * @param {any} database
 */
function isConnectionOrPool(database) {
  return isPgClient(database) || isMysql2Connection(database) || isPool(database);
}

/** @param {any} database */
function isPool(database) {
  const has = (/** @type {string} */ method) => typeof database?.[method] === "function";
  const isPgPool = has("connect") && typeof database.totalCount === "number";
  return has("query") && has("end") && (isPgPool || has("getConnection"));
}

/**
 * @template T
 * @param {any} database
 * @param {string | undefined} dialect
 * @param {(connection: any) => void} prepare
 * @param {(connection: any) => Promise<T>} work
 */
async function runInTransaction(database, dialect, prepare, work) {
  // A fake also takes a test's stub.
  if (!isConnectionOrPool(database) && (dialect || typeof database?.query !== "function")) {
    throw new TypeError(
      "`transaction` cannot start a transaction on this object. Pass a connection or a pool of " +
        "node-postgres or mysql2. With an ORM, pass its open transaction to `fence` instead.",
    );
  }
  const source = typeof database.promise === "function" ? database.promise() : database;
  const isBorrowed = isPool(source);
  const connection = isBorrowed ? await (source.getConnection?.() ?? source.connect()) : source;
  const script = scriptFor(dialect);
  let hasBegun = false;
  try {
    prepare(connection);
    hasBegun = true; // After a timeout in the driver, the server may still begin.
    const refusal = await begin(connection, script);
    if (refusal) {
      hasBegun = false;
      throw refusal;
    }
    const result = await work(connection);
    await sendEach((sql) => connection.query(sql), script.commit);
    if (isBorrowed) connection.release();
    return result;
  } catch (error) {
    // After a rollback, what remains of a failed `Promise.all` would write without the fence.
    if (isBorrowed) discard(connection, true);
    else if (hasBegun) await rollBack(connection, script);
    throw error;
  }
}

/**
 * Returns an error if the connection has an open transaction, which then stays as it is.
 *
 * @param {any} connection
 * @param {Script} script
 */
async function begin(connection, script) {
  const message =
    "The connection has an open transaction, so `transaction` cannot start. " +
    "Commit or roll back first, or pass the pool.";
  try {
    const reply = connection.query(script.begin);
    await sendEach(() => reply, [script.begin]);
    const isOpen = script.begin === POSTGRES_BEGIN && (await reply)[1].rowCount > 0;
    return isOpen ? new Error(message) : undefined;
  } catch (/** @type {any} */ cause) {
    if (!XA_CANNOT_START.includes(cause?.errno) && cause?.code !== POSTGRES_ABORTED) throw cause;
    return new Error(message, { cause });
  }
}

/**
 * Never throws, so that the caller keeps the original error.
 *
 * @param {any} connection
 * @param {Script} script
 */
async function rollBack(connection, script) {
  let isOver = false;
  // The last statement decides: after a deadlock, XA END fails.
  for (const statement of script.rollback) {
    isOver = await sendEach((sql) => connection.query(sql), [statement]).then(
      () => true,
      (error) => XA_IS_OVER.includes(error?.errno),
    );
  }
  if (!isOver) discard(connection, false);
}

/**
 * Closes the connection, so that the server rolls back, and releases the fence's lock.
 *
 * @param {any} connection
 * @param {boolean} isBorrowed
 */
function discard(connection, isBorrowed) {
  if (typeof connection.destroy === "function") connection.destroy();
  else if (isBorrowed) connection.release(true);
  else connection.end?.()?.catch(() => {});
}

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
const uncompleted = new WeakSet();

/** The runs that have called it, so that their commit decides. @type {WeakSet<Leadership>} */
const completed = new WeakSet();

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

/** The rest of a word, without the punctuation that follows it. */
const REST = /(?:[^\s"]*[^\s".,:;)\]}'>`])?/.source;
/** A password can contain a slash, and a truncated URL may have lost its at sign. */
const USER = /(?:[\w.%~-]*:[^\s"\d/][^\s"]*@|[^\s"/?#]*[@…])?/.source;
const HOST = /(?:[\w.,-]|\[[\da-fA-F:]+\]|:\d+\b){0,255}/.source;
/** Its groups are kept. A URL without a host is a local path; urllib3 omits the host. */
const URL_PARTS = new RegExp(
  String.raw`(:///)|(://)${USER}(${HOST})${REST}|(?:(url: /)|\?[\w.%-]+=)${REST}`,
  "g",
);
const FLAG = new RegExp(
  String.raw`((?:^|[\s'"\[(,])-[\w.-]{0,40}` +
    String.raw`(?:pass(?:word|wd|phrase)?|pwd|secret|token|key|auth|credentials?)['"]?[=, ]+)` +
    String.raw`(?:'[^']*'?|"[^"]*"?|\S)${REST}`,
  "gi",
);
/** MySQL's -pSECRET and curl's -u USER:SECRET. */
const SHORT_FLAG =
  /(\b(?:mysql|mariadb).{0,200}?[\s'"]-p|[\s'"](?:-u|--user)['",= ]+[\w.@-]*:)[^\s'"]+/g;

/**
 * Drops each URL's user, path and query, and masks the argument of a secret's flag, before an error
 * is shortened and stored. It follows StoredErrors.java.
 *
 * @param {string} text
 */
function redact(text) {
  return text.replace(URL_PARTS, "$1$2$3$4").replace(FLAG, "$1***").replace(SHORT_FLAG, "$1***");
}

const MAX_JOB_ERROR_LENGTH = 500;
const MAX_SERVICE_ERROR_LENGTH = 160; // what an election's history keeps

/**
 * Runs the work, and logs a slow stop and any error but a requested stop.
 *
 * @template {Leadership} T
 * @param {Connection} connection
 * @param {Candidacy} candidacy
 * @param {T} leadership
 * @param {(leadership: T) => unknown} work
 * @returns {Promise<Outcome>}
 */
async function supervise({ label, log }, candidacy, leadership, work) {
  const ended = new AbortController();
  leadership.signal.addEventListener("abort", async () => {
    await sleep(HUNG_MILLIS, ended.signal);
    if (ended.signal.aborted) return;
    log.warn(`the ${label} was asked to stop, and is still running`);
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
    // Any code that has the signal may have stopped early, so an aborted run is interrupted.
    const isFinished = !leadership.signal.aborted || completed.has(leadership);
    return leadership instanceof Run && isFinished ? { returned: true } : {};
  } catch (error) {
    const outcome = failure(leadership, error);
    if (outcome.error) {
      candidacy.logAfterReport(() => log.error(`the ${label} failed:`, error));
    } else if (!["AbortError", "StoppedError"].includes(Object(error).name)) {
      // Drivers report a cancellation in their own way.
      const message = `the ${label} was asked to stop, and ended with:`;
      candidacy.logAfterReport(() => log.warn(message, error));
    }
    return outcome;
  } finally {
    ended.abort();
  }
}

/**
 * Work that was asked to stop is interrupted, and has not failed.
 *
 * @param {Leadership} leadership
 * @param {unknown} error
 * @returns {Outcome}
 */
function failure(leadership, error) {
  if (leadership.signal.aborted) return {};
  const limit = leadership instanceof Run ? MAX_JOB_ERROR_LENGTH : MAX_SERVICE_ERROR_LENGTH;
  return { error: describe(error, limit, redact) || "an error without a message" };
}

/**
 * Runs the work whenever this process leads. Throws when it is stopped or rejected.
 *
 * @param {Connection} connection
 * @param {Campaign} campaign
 * @param {AbortSignal} signal
 * @param {(leadership: Leadership) => unknown} work
 * @returns {Promise<void>}
 */
async function serve(connection, campaign, signal, work) {
  let backoff = 0;
  let hasWarned = false;
  for (;;) {
    const delay = await leadOnce(connection, campaign, signal, async (leadership, candidacy) => {
      const began = performance.now();
      candidacy.outcome = await supervise(connection, candidacy, leadership, work);
      if (performance.now() - began >= MAX_BACKOFF_MILLIS) backoff = 0;
      if (leadership.signal.aborted) return RETRY_MILLIS;
      if (!candidacy.outcome.error && !hasWarned) {
        hasWarned = true;
        candidacy.logAfterReport(() => warnOfEarlyReturn(connection));
      }
      backoff = nextBackoff(backoff);
      return backoff;
    });
    await sleep(delay, signal);
  }
}

/** @param {Connection} connection */
function warnOfEarlyReturn({ label, log }) {
  log.warn(
    `the ${label} returned without being asked to stop, which ends its leadership. Anything that ` +
      "it left running will run on several replicas. Await leadership.sleep(Infinity), and stop " +
      "what you started before you return.",
  );
}

/**
 * Campaigns until the work has run once.
 *
 * @template T
 * @param {Connection} connection
 * @param {Campaign} campaign
 * @param {AbortSignal} signal
 * @param {(leadership: Leadership, candidacy: Candidacy) => Promise<T>} work
 */
async function leadOnce(connection, campaign, signal, work) {
  for (;;) {
    const candidacy = await Candidacy.campaign(connection, campaign, signal);
    try {
      const leadership = await candidacy.awaitGrant(Leadership, signal);
      if (leadership && !leadership.signal.aborted) return await work(leadership, candidacy);
    } finally {
      await candidacy.leave();
    }
    await sleep(RETRY_MILLIS, signal);
  }
}

const MAX_HUNG_ATTEMPTS = 3;

/** Performs the runs of one job that the agent assigns to this process. */
class JobWorker {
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

export const VERSION = "0.14.0";
