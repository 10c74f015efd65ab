// The application of ClientScenariosTest. Arguments: the job, its behaviour, its timeout.
import { execSync } from "node:child_process";
import { existsSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import { Agent, type Run } from "incumbent";
import pg from "pg";

const [job, behaviour, timeout] = process.argv.slice(2);
const agent = new Agent({ shutdownTimeoutMillis: 120_000 });
const options = { job, transactional: behaviour === "idle", timeoutMillis: Number(timeout) * 1000 };

async function work(run: Run): Promise<void> {
  console.error("started");
  if (behaviour === "block") {
    execSync("sleep 6");
  } else if (behaviour === "fail") {
    throw new Error("no invoice", { cause: new Error("disk on fire") });
  } else if (behaviour === "idle") {
    const db = new pg.Client().on("error", console.warn);
    await db.connect();
    try {
      await db.query("BEGIN");
      await run.fence(db);
      await setTimeout(6000);
      await run.complete(db);
      await db.query("COMMIT");
    } finally {
      await db.end();
    }
  } else {
    while (!existsSync(`${job}.end`)) await setTimeout(50, undefined, { signal: run.signal });
  }
}

if (behaviour === "serve") {
  agent.service({ election: job, fences: ["db"] }, async (leadership) => {
    console.error("serving");
    await leadership.sleep(3_600_000);
  });
} else {
  agent.job(options, work);
}

await agent.run();
