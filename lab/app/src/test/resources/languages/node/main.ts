// main URL ELECTION. See NodeLibrariesTest for its output and its writes.
import { Agent, type Leadership, type Transaction } from "incumbent";
import { createConnection } from "mysql2/promise";
import pg from "pg";
import { insert, onMysql, onPostgres } from "./libraries.js";
import { writeAfterTermination } from "./termination.js";

const [url, database] = process.argv.slice(2);
const isMysql = url.startsWith("mysql");
const libraries = Object.entries(await (isMysql ? onMysql(url) : onPostgres(url)));
const admin: { query(sql: string): Promise<unknown> } = isMysql
  ? await createConnection(url)
  : new pg.Pool({ connectionString: url });
const logger = { warn: console.warn, error: (line: string) => console.log(`> ${line}`) };
const agent = new Agent({ logger, shutdownTimeoutMillis: 60_000 });
const ignore = () => {};

function print(subject: string) {
  return (error: any) => {
    const driver = error.cause ?? error.original ?? error;
    const code = error.meta?.driverAdapterError?.cause?.originalCode ?? driver.errno ?? driver.code;
    console.log(`> ${subject}: ${code ?? error.message.split(". ")[0]}`);
  };
}

/** The first run of each job violates the constraint, and the second commits the amount 3. */
async function runJobs() {
  const schedule = { cron: "* * * * * *", zone: "UTC", transactional: true, maxAttempts: 1, database };
  const committed = libraries.map(([name, { transaction }]) => {
    const amounts = [-1, 3];
    return new Promise((resolve) =>
      agent.job({ job: name, ...schedule }, async (run) => {
        const amount = amounts.shift();
        await transaction(async (tx, write) => {
          await run.fence(tx);
          if (amount) await write({ name, amount });
          await run.complete(tx);
        });
        resolve(undefined);
      }),
    );
  });
  agent.start();
  await Promise.all(committed);
  await agent.stop();
}

/** Callers that ignore the fence's error: one prepares its statements, one is refused, and one has no transaction left. */
async function continueAfterErrors(leadership: Leadership) {
  const db = await createConnection(url);
  await db.beginTransaction();
  await leadership.fence((sql) => db.execute(sql)).catch(print("prepared"));
  await db.execute(insert({ name: "prepared", amount: 2 })).catch(ignore);
  await db.commit();

  await db.beginTransaction();
  await leadership.fence(db).catch(print("refused"));
  await db.query(insert({ name: "refused", amount: 2 })).catch(ignore);
  await db.commit();

  const ended = await createConnection(url);
  await leadership.fence(ended).catch(ignore); // Plain autocommit leaves the connection open.
  await ended.ping();
  return async () => {
    await leadership.fence(ended).catch(ignore);
    await ended.query(insert({ name: "ended", amount: 2 })).catch(ignore);
  };
}

await writeAfterTermination(agent, database, libraries);
const afterwards = await agent.lead({ election: database, fences: [database] }, async (leadership) => {
  for (const [name, { client, transaction }] of libraries) {
    await leadership.fence(client as Transaction).catch(print(`${name} outside`));
    await transaction(async (tx, write) => {
      await leadership.fence(tx);
      await write({ name, amount: 1 });
    });
  }
  // The lease stays valid, so only the database can reject the writes, which ignore every error.
  await admin.query("UPDATE incumbent_fence SET grant_id = ''");
  for (const [name, { transaction }] of libraries) {
    await transaction(async (tx, write) => {
      await leadership.fence(tx).catch(print(`${name} stale`));
      await write({ name, amount: 2 }).then(ignore, ignore);
    }).catch(ignore);
  }
  return isMysql ? continueAfterErrors(leadership) : runJobs;
});
await afterwards();
process.exit(0);
