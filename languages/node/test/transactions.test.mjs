// The languages suite tests the supported libraries themselves, against real databases.
import assert from "node:assert/strict";
import { EventEmitter } from "node:events";
import { test } from "node:test";
import { Leadership } from "../src/index.mjs";
import { Log } from "../src/log.mjs";
import { grant, SQL } from "./script.mjs";

function leadership(sql, lines = [], warnings = []) {
  const clocks = { sent: performance.now(), sentWall: Date.now() };
  const reply = grant(1, { sql: { db: { ...SQL, ...sql } }, ...clocks });
  const log = new Log({ warn: (line) => warnings.push(line), error: (line) => lines.push(line) });
  return new Leadership(reply, new AbortController().signal, log);
}

test("an unknown object is rejected with the remedy", async () => {
  for (const [name, value] of Object.entries({
    undefined: undefined,
    "this Promise": Promise.resolve(),
    "this Object": { query: {}, execute() {} },
    "this object": Object.create(null),
    "this AsyncFunction": async function beginTransaction() {}.bind({}),
  })) {
    await assert.rejects(leadership().fence(value), {
      name: "TypeError",
      message: new RegExp(`through ${name}\\. Pass your library's open transaction`),
    });
  }
});

test("a connection gets one listener, however often it is fenced", async () => {
  const query = async () => {};
  const pg = Object.assign(new EventEmitter(), { query, setTypeParser() {} });
  const mysql2 = new EventEmitter();
  for (let checkout = 0; checkout < 3; checkout++) {
    await leadership().fence(pg);
    await leadership().fence({ query, destroy() {}, threadId: 1, connection: mysql2 });
  }
  assert.deepEqual([pg.listenerCount("error"), mysql2.listenerCount("error")], [1, 1]);
});

test("a connection gets one listener, also behind a new object at each checkout", async () => {
  const hidden = new EventEmitter();
  const [on, listeners] = [hidden.on.bind(hidden), hidden.listeners.bind(hidden)];
  for (let checkout = 0; checkout < 3; checkout++) {
    await leadership().fence({ async query() {}, destroy() {}, threadId: 1, on, listeners });
  }
  assert.equal(hidden.listenerCount("error"), 1);
});

test("a connection's end is logged once, unless the application listens", async () => {
  for (const isListening of [false, true]) {
    const warnings = [];
    const pg = Object.assign(new EventEmitter(), { async query() {}, setTypeParser() {} });
    if (isListening) pg.on("error", () => {});
    await leadership({}, [], warnings).fence(pg);
    pg.emit("error", new Error("terminated"));
    pg.emit("error", new Error("closed"));
    assert.equal(warnings.length, isListening ? 0 : 1);
    for (const line of warnings) assert.match(line, /has ended: .*terminated/);
  }
});

test("abortPrepared is sent only if the first statement of abort fails", async () => {
  for (const [failing, expected] of Object.entries({ a: "lock,a,x,y", b: "lock,a,b" })) {
    const sent = [];
    const fenced = leadership({ abort: ["a", "b", "c"], abortPrepared: ["x", "y"] });
    const query = async (sql) => {
      sent.push(sql);
      if (sql === "lock" || sql === failing) throw new Error(sql);
    };
    await assert.rejects(fenced.fence(query), /lock/);
    assert.equal(sent.join(), expected);
  }
});

test("a failed abort is logged on MySQL, and expected on PostgreSQL", async () => {
  for (const [dialect, count] of Object.entries({ mysql: 1, postgresql: 0 })) {
    const lines = [];
    const fenced = leadership({ dialect, abort: ["a"] }, lines);
    const query = (sql) => Promise.reject(Object.assign(new Error(sql), { errno: 1295 }));
    await assert.rejects(fenced.fence(query), /lock\. Pass the connection to `transaction`/);
    assert.equal(lines.filter((line) => line.includes("could not be aborted")).length, count);
  }
});

/** A connection of mysql2, which fails the statements that match. */
function mysqlConnection(sent, failing = /^$/) {
  const query = async (sql) => {
    sent.push(sql.replace(/ '.*'/, ""));
    if (failing.test(sql)) throw new Error(sql);
  };
  return { query, threadId: 1, destroy: () => sent.push("destroy") };
}

test("transaction uses XA on MySQL, where fence refuses a connection", async () => {
  const sent = [];
  const fenced = leadership({ dialect: "mysql", fence: ["lock"], abort: ["abort"] });
  await fenced.transaction(mysqlConnection(sent), (db) => db.query("write"));
  await assert.rejects(fenced.fence(mysqlConnection(sent)), /leadership\.transaction\(/);
  assert.equal(sent.join(), "XA START,lock,write,XA END,XA COMMIT ONE PHASE,abort");
});

test("a connection that cannot leave XA is closed, and the error is kept", async () => {
  const sent = [];
  const connection = mysqlConnection(sent, /write|XA END|XA ROLLBACK/);
  const fenced = leadership({ dialect: "mariadb" });
  const failing = fenced.transaction(connection, (db) => db.query("write"));
  await assert.rejects(failing, { message: "write" });
  assert.deepEqual(sent.slice(-3), ["XA END", "XA ROLLBACK", "destroy"]);
});

test("transaction sends an ORM's user to fence", async () => {
  const failing = leadership({ dialect: "mysql" }).transaction({ query: assert.fail }, assert.fail);
  await assert.rejects(failing, /pass its open transaction to `fence`/);
});
