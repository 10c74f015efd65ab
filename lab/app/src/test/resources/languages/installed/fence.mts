// fence MYSQL_USER MYSQL_PASSWORD MYSQL_PORT. See ClientPackageTest for its output.
import { Agent } from "incumbent";
import { createConnection } from "mysql2/promise";
import pg from "pg";

const STEPS = [[], ["BEGIN"], ["UPDATE incumbent_fence SET grant_id = ''", "BEGIN"]];
const [user, password, port] = process.argv.slice(2);
const postgres = new pg.Client();
await postgres.connect();
const mysql = await createConnection(`mysql://${user}:${password}@127.0.0.1:${port}/elections`);

for (const [name, db] of Object.entries({ postgres, mysql })) {
  const sql: { query(statement: string): Promise<unknown> } = db;
  const results: unknown[] = [name];
  await new Agent().lead({ election: "e", fences: ["postgres", "mysql"] }, async (leadership) => {
    for (const step of STEPS) {
      for (const statement of step) await sql.query(statement);
      const target = db === mysql ? (statement: string) => sql.query(statement) : db;
      results.push((await leadership.fence(target, name).catch((e) => e.errno ?? e.code ?? e)) ?? "ok");
      if (step === STEPS.at(-1)) {
        results.push(await sql.query("DELETE FROM incumbent_fence").catch((e) => e.errno ?? e.code));
      }
      await sql.query("ROLLBACK");
    }
  });
  console.log(results.join(" "));
  await db.end();
}
