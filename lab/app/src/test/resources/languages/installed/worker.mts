// The job of ClientJobFaultsTest.
import { existsSync, renameSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import { Agent } from "incumbent";
import pg from "pg";

async function hold(point: string): Promise<void> {
  try {
    renameSync(point, process.argv[2]);
  } catch {
    return;
  }
  while (existsSync(process.argv[2])) await setTimeout(20);
}

const agent = new Agent();
const schedule = { cron: "*/2 * * * * *", zone: "UTC", catchUp: 1000, backoffMillis: 100 };

agent.job({ job: "tick", transactional: true, ...schedule }, async (run) => {
  const db = new pg.Client().on("error", console.warn);
  await db.connect();
  try {
    await db.query("BEGIN");
    await run.fence(db);
    await db.query("INSERT INTO tick (due) VALUES ($1)", [run.scheduledFor]);
    await hold("written");
    await run.complete(db);
    await hold("completed");
    await db.query("COMMIT");
    await hold("committed");
  } finally {
    await db.end();
  }
});

await agent.run();
