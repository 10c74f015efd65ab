import { format } from "node:util";

/** @import { Logger } from "./types.mjs" */

const QUIET_MILLIS = 60_000;

/** Writes to the application's logger, whose failure must not stop a heartbeat or a report. */
export class Log {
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
