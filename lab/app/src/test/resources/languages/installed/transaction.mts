// transaction FENCE URL. Checks `transaction` with each kind of connection and pool.
import assert from "node:assert/strict";
import { Agent, FakeLeadership, type Database, type Leadership } from "incumbent";
import mysql from "mysql2";
import pg from "pg";

type Sql = { query: Function };

const [fence, url] = process.argv.slice(2);
const isMysql = url.startsWith("mysql");
const lead = (work: (leadership: Leadership) => Promise<unknown>) =>
  new Agent().lead({ election: "e", fences: [fence] }, work);
const insert = (db: Sql, id: number): Promise<unknown> => db.query(`INSERT INTO entry VALUES (${id})`);
const ignore = () => {};

async function connect(): Promise<Sql & Database & { end(): Promise<void> }> {
  if (isMysql) return mysql.createConnection(url).promise();
  const client = new pg.Client(url);
  await client.connect();
  return client;
}

// With one connection, a pool hangs if that is not returned, and reuses it if it is.
const kinds: Record<string, () => Promise<Database>> = isMysql
  ? {
      connection: connect,
      callbacks: async () => mysql.createConnection(url),
      pool: async () => mysql.createPool({ uri: url, connectionLimit: 1 }).promise(),
      callbackPool: async () => mysql.createPool({ uri: url, connectionLimit: 1 }),
    }
  : {
      connection: connect,
      borrowed: () => new pg.Pool({ connectionString: url }).connect(),
      pool: async () => new pg.Pool({ connectionString: url, max: 1 }),
    };

/** Only compiled: the work gets the driver's own type. */
export function typed(leadership: Leadership, pool: pg.Pool, client: pg.Client, callbacks: mysql.Pool) {
  leadership.transaction(pool, (db) => db satisfies pg.PoolClient);
  leadership.transaction(client, (db) => db satisfies pg.Client);
  leadership.transaction(callbacks, async (db) => (await db.execute("SELECT 1"))[1].length) satisfies Promise<number>;
  // @ts-expect-error: it is no `any`.
  leadership.transaction(callbacks.promise(), (db) => db.unknown);
  // @ts-expect-error: a function has no connection.
  leadership.transaction(async () => {}, ignore);
}

const admin = await connect();
await admin.query("DROP TABLE IF EXISTS entry");
await admin.query("CREATE TABLE entry (id int PRIMARY KEY)");

async function assertCommitted(...ids: number[]) {
  const result = await admin.query("SELECT id FROM entry ORDER BY id");
  assert.deepEqual((result.rows ?? result[0]).map((row: { id: number }) => row.id), ids);
  await admin.query("DELETE FROM entry");
}

/** InnoDB rolls back the transaction that has written less. */
async function loseDeadlock(db: Sql) {
  await admin.query("BEGIN");
  for (let id = 100; id < 120; id++) await insert(admin, id);
  await insert(db, 1);
  const waiting = insert(admin, 1);
  await insert(db, 100).finally(() => waiting.then(() => admin.query("ROLLBACK")));
}

for (const [kind, open] of Object.entries(kinds)) {
  const database = await open();
  const isPool = /pool/i.test(kind);
  await lead(async (leadership) => {
    const run = (work: (db: Sql) => Promise<unknown>) => leadership.transaction(database, work);

    assert.equal(await run((db) => insert(db, 1).then(() => "result")), "result");
    await assert.rejects(run((db) => insert(db, 2).then(() => insert(db, 2))), /duplicate/i);
    await new FakeLeadership().transaction(database, (db) => insert(db, 3));
    await assertCommitted(1, 3);

    if (isPool) {
      let rest: Promise<unknown> | undefined;
      const failing = run((db) => {
        rest = (async () => {
          for (let id = 1; id < 10; id++) await insert(db, id);
        })();
        return Promise.all([rest, db.query("nonsense")]);
      });
      await assert.rejects(failing, /syntax/);
      await assert.rejects(rest!);
      await assertCommitted();
    } else {
      const own: Sql = (database as any).promise?.() ?? database;
      await own.query("BEGIN");
      await insert(own, 1);
      await assert.rejects(run(assert.fail as never), /has an open transaction/);
      await own.query("COMMIT");
      await run((db) => assert.rejects(run(assert.fail as never), /has an open transaction/).then(() => insert(db, 2)));
      await assertCommitted(1, 2);
    }

    if (isMysql) {
      await run(async (db) => {
        await insert(db, 1);
        for (const ddl of ["CREATE TABLE copy (id int)", "DROP TABLE entry"]) {
          await assert.rejects(db.query(ddl), { errno: 1399 });
        }
      });
      await assert.rejects(run((db) => db.query("TRUNCATE entry").then(() => insert(db, 2))), { errno: 1399 });
      await assertCommitted(1);

      await assert.rejects(run(loseDeadlock), { errno: 1213 });
      const repeating = run(async (db) => {
        await assert.rejects(loseDeadlock(db), { errno: 1213 });
        await insert(db, 3).catch(ignore);
      });
      await assert.rejects(repeating, /XA/);
      await assert.rejects(leadership.fence(database as never), /leadership\.transaction\(/);
    } else {
      await assert.rejects(run((db) => insert(db, 1).then(() => insert(db, 1).catch(ignore))), { code: "25P02" });
      await assert.rejects(run((db) => db.query("ROLLBACK")), /ended early/);
    }
    await run((db) => insert(db, 4));
    await assertCommitted(4);

    await admin.query("UPDATE incumbent_fence SET grant_id = ''");
    await assert.rejects(run(assert.fail as never), /is stale/);
  });

  // A successor's claim terminates the open transaction, which continues and ignores all errors.
  const { promise: replaced, resolve: resume } = Promise.withResolvers<void>();
  let terminated: Promise<unknown> | undefined;
  await lead((leadership) => new Promise((opened, failed) => {
    terminated = leadership.transaction(database, async (db) => {
      opened(await insert(db, 1));
      await replaced;
      for (const id of [2, 3, 4]) await insert(db, id).catch(ignore);
    });
    terminated.catch(failed);
  }));
  await lead(async (successor) => {
    resume();
    await assert.rejects(terminated!);
    await successor.transaction(isPool ? database : admin, (db) => insert(db, 5));
  });
  await assertCommitted(5);
  console.log(`${kind}: ok`);
}
process.exit(0);
