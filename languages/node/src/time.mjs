export const RETRY_MILLIS = 250;
export const MIN_BACKOFF_MILLIS = 1000;
export const MAX_BACKOFF_MILLIS = 60000;

/** How long work may ignore a stop, or the end of its lease, before that is logged. */
export const HUNG_MILLIS = 5000;

/** @param {number} last */
export function nextBackoff(last) {
  return Math.min(2 * last || MIN_BACKOFF_MILLIS, MAX_BACKOFF_MILLIS);
}

/**
 * Ends early at the signal.
 *
 * @param {number} millis
 * @param {AbortSignal} signal
 */
export async function sleep(millis, signal) {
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
