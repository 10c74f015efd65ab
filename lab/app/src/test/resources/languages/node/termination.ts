import type { Agent } from "incumbent";
import type { Library } from "./libraries.js";

const ignore = () => {};

/**
 * A leader leaves a transaction open in each library. Its successor's claim terminates them, and the successor commits
 * the amount 5 through the same pools. The old transactions then continue to write the amount 4, and ignore all errors.
 */
export async function writeAfterTermination(agent: Agent, election: string, libraries: [string, Library][]) {
  const campaign = { election, fences: [election] };
  const { promise: resumed, resolve: resume } = Promise.withResolvers<void>();
  // postgres.js rejects a transaction while its function still runs, so this has both.
  const unfinished: Promise<unknown>[] = [];

  await agent.lead(campaign, async (leadership) => {
    for (const [name, { transaction }] of libraries) {
      await new Promise<void>((opened, failed) => {
        const ended = transaction(async (tx, write) => {
          await leadership.fence(tx);
          await write({ name, amount: 4 });
          const writes = resumed.then(async () => {
            // A library may reconnect only after it has reported an error.
            let accepted = 0;
            for (let i = 0; i < 3; i++) await write({ name, amount: 4 }).then(() => accepted++, ignore);
            console.log(`> ${name} terminated: ${accepted} accepted`);
          });
          unfinished.push(writes);
          opened();
          await writes;
        });
        unfinished.push(ended.catch(failed));
      });
    }
  });
  await agent.lead(campaign, async (successor) => {
    for (const [name, { transaction }] of libraries) {
      await transaction(async (tx, write) => {
        await successor.fence(tx);
        await write({ name, amount: 5 });
      });
    }
  });
  resume();
  await Promise.all(unfinished);
}
