import { readFileSync } from "node:fs";
import * as http from "node:http";
import * as https from "node:https";
import { homedir } from "node:os";
import { text as readText } from "node:stream/consumers";
import { AgentError, describe } from "./errors.mjs";
import { RETRY_MILLIS, sleep } from "./time.mjs";

/** @import { Log } from "./log.mjs" */
/** @import { Reply } from "./types.mjs" */

export const MAX_WAIT_MILLIS = 10000;
export const CALL_TIMEOUT_MILLIS = 20000;

/** It is outside the versioned API, and its reply is not JSON. */
export const HEALTH_PATH = "/health";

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
export class Http {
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
