// postgres3 URL ELECTION. It ignores the fence's error, and writes regardless.
import { Agent } from "incumbent";
import postgres from "postgres3";
import { onPostgresJs } from "./libraries.js";

const [url, election] = process.argv.slice(2);
await new Agent().lead({ election, fences: [election] }, async (leadership) => {
  for (const [name, { transaction }] of Object.entries(onPostgresJs(postgres as never, url))) {
    await transaction(async (tx, write) => {
      await leadership.fence(tx).catch((error) => console.log(`> ${name} rejected: ${error}`));
      await write({ name, amount: 4 });
    }).catch(() => {});
  }
});
process.exit(0);
