import { describe } from "./errors.mjs";
import { Run, completed, uncompleted } from "./leadership.mjs";
import { redact } from "./redact.mjs";
import { HUNG_MILLIS, sleep } from "./time.mjs";

/** @import { Candidacy, Connection } from "./candidacy.mjs" */
/** @import { Leadership } from "./leadership.mjs" */
/** @import { Outcome } from "./types.mjs" */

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
export async function supervise({ label, log }, candidacy, leadership, work) {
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
export function failure(leadership, error) {
  if (leadership.signal.aborted) return {};
  const limit = leadership instanceof Run ? MAX_JOB_ERROR_LENGTH : MAX_SERVICE_ERROR_LENGTH;
  return { error: describe(error, limit, redact) || "an error without a message" };
}
