import { Candidacy } from "./candidacy.mjs";
import { Leadership } from "./leadership.mjs";
import { supervise } from "./supervise.mjs";
import { MAX_BACKOFF_MILLIS, nextBackoff, RETRY_MILLIS, sleep } from "./time.mjs";

/** @import { Connection } from "./candidacy.mjs" */
/** @import { Campaign } from "./types.mjs" */

/**
 * Runs the work whenever this process leads. Throws when it is stopped or rejected.
 *
 * @param {Connection} connection
 * @param {Campaign} campaign
 * @param {AbortSignal} signal
 * @param {(leadership: Leadership) => unknown} work
 * @returns {Promise<void>}
 */
export async function serve(connection, campaign, signal, work) {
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
export async function leadOnce(connection, campaign, signal, work) {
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
