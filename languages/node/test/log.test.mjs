import assert from "node:assert/strict";
import { once } from "node:events";
import http from "node:http";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { FakeLeadership } from "../src/fakes.mjs";
import { failure } from "../src/supervise.mjs";
import { describe } from "../src/errors.mjs";
import { Log } from "../src/log.mjs";
import { grant, script, skipSleeps, STANDBY } from "./script.mjs";

async function logged(t) {
  const lines = [];
  const logger = { warn: (line) => lines.push(line), error: (line) => lines.push(line) };
  return { lines, ...(await script(t, { logger })) };
}

test("a run that blocks the event loop and returns logs its lost lease once", async (t) => {
  const { agent, expect, lines } = await logged(t);
  agent.job({ job: "j" }, () => {
    const later = performance.now() + 700000;
    t.mock.method(performance, "now", () => later);
  });
  agent.start();
  await expect("workers", grant(1));
  await expect("leave", {}, { stopped: true, token: 1 });
  assert.equal(lines.length, 1);
  assert.match(lines[0], /the job j lost its lease .* repeated: .* event loop was blocked.* Move/);
});

for (const [cause, poll] of Object.entries({
  "event loop was blocked": grant(1, { state: "lost", reason: "no-heartbeat", validMillis: 0 }),
  "Check the coordinator": grant(1, { state: "lost", reason: "lease-lost", validMillis: 0 }),
  "did not stop in time": grant(1, { state: "lost", reason: "timeout", validMillis: 0 }),
  "heartbeats failed": 404,
})) {
  test(`a lost lease is logged with its cause: ${cause}`, async (t) => {
    const { agent, answer, expect, lines } = await logged(t);
    const led = agent.lead({ election: "e" }, (leadership) => leadership.sleep(Infinity));
    await expect("candidacies", grant(1));
    await answer(poll);
    await Promise.all([led, expect("leave", {})]);
    const losses = lines.filter((line) => line.includes("the service e lost its lease (token 1)"));
    assert.equal(losses.length, 1);
    assert.ok(losses[0].includes(cause), losses[0]);
  });
}

test("a problem that many jobs hear of is logged once a minute", (t) => {
  const lines = [];
  const log = new Log({ warn: (line) => lines.push(line), error: assert.fail });
  for (const problem of ["slow", "down", "slow"]) log.problems()(problem);
  const later = performance.now() + 61_000;
  t.mock.method(performance, "now", () => later);
  log.problems()("slow");
  assert.deepEqual(lines, ["incumbent: slow", "incumbent: down", "incumbent: slow"]);
});

test("the logger gets a problem and a rejection, but no success", async (t) => {
  const { agent, expect, lines } = await logged(t);
  agent.job({ job: "j" }, () => {});
  const rejected = assert.rejects(agent.run(), { status: 401 });
  await expect("workers", grant(1));
  await expect("stopped", { state: "lost" });
  await expect("leave", {});
  await expect("workers", 401);
  await rejected;
  agent.start();
  await expect("workers", { ...STANDBY, problem: "another application has this job" });
  while (lines.length < 2) await new Promise(setImmediate);
  assert.deepEqual(lines, [
    "incumbent: the job j was rejected: Error: 401",
    "incumbent: another application has this job",
  ]);
  assert.equal(console.error.mock.callCount() + console.warn.mock.callCount(), 0);
});

test("only a return that was not asked for is logged, once and after the release", async (t) => {
  const { agent, answer, expect, lines } = await logged(t);
  skipSleeps(t);
  agent.service({ election: "e" }, async (leadership) => {
    if (leadership.token === 1) await once(leadership.signal, "abort");
    if (leadership.token === 2) throw new Error("boom");
  });
  agent.start();
  void answer(grant(1, { state: "stopping" }));
  const linesAtRelease = [];
  for (const token of [1, 2, 3, 4]) {
    await expect("candidacies", grant(token));
    await expect("leave", {});
    linesAtRelease.push(lines.length);
  }
  await agent.stop();
  assert.deepEqual([...linesAtRelease, lines.length], [0, 0, 1, 2, 2]);
  assert.match(lines[0], /the service e failed: Error: boom/);
  assert.match(lines[1], /the service e returned .* ends its leadership/);
});

test("a failed run is logged after its report, or without it if the agent is silent", async (t) => {
  const { agent, expect, lines } = await logged(t);
  agent.job({ job: "j" }, () => Promise.reject(new Error("boom")));
  agent.start();
  await expect("workers", grant(1));
  await expect("stopped", grant(2));
  assert.deepEqual(lines, []);
  while (lines.length < 2) await sleep(10);
  for (const line of lines) assert.match(line, /the job j failed/);
  await expect("stopped", { state: "lost" });
  await expect("leave", {});
});

test("a logger that rejects or never settles stops nothing", async (t) => {
  const logger = { warn: () => new Promise(() => {}), error: () => Promise.reject(new Error()) };
  const { agent, answer, expect } = await script(t, { logger });
  agent.job({ job: "j" }, () => Promise.reject(new Error("boom")));
  agent.start();
  await expect("workers", { ...STANDBY, problem: "slow" });
  await answer(grant(1));
  await expect("stopped", grant(2));
  await expect("stopped", { state: "lost" });
  await expect("leave", {});
});

test("calls to loopback use neither fetch nor the global agent, which may have a proxy", async (t) => {
  const { agent, answer } = await script(t);
  t.mock.method(globalThis, "fetch", assert.fail);
  t.mock.method(http.globalAgent, "addRequest", assert.fail);
  void answer({ leader: { token: 7 } });
  assert.deepEqual(await agent.leader("e"), { token: 7 });
});

test("an error is described with its root cause, and without its later lines", () => {
  const cause = new Error("violates positive\nrow (secret)");
  const wrap = (message, cause) => new Error(message, { cause });
  assert.equal(
    describe(wrap("a\nparams: 1", wrap("b", cause))),
    "Error: a (Error: violates positive)",
  );
  assert.equal(describe(wrap("a: violates positive", cause)), "Error: a: violates positive");
  assert.equal(describe(wrap("a", { password: "secret" })), "Error: a");
  assert.equal(describe(new Error("\n\nlate\nrow")), "Error: late");
  const long = describe(wrap("x".repeat(900), cause), 160);
  assert.ok(long.length <= 160 && long.endsWith("x (Error: violates positive)"), long);
  const cycle = new Error("a");
  cycle.cause = cycle;
  assert.equal(describe(cycle), "Error: a");
});

test("a Knex error keeps the driver's message, and no later line of the statement", () => {
  const sql = "UPDATE account\nSET total = total - 4711, note = 'a - secret'\nWHERE id = 1";
  const knex = (fields) => Object.assign(new Error(`${sql} - it failed`), fields);
  const expected = "Error: UPDATE account (it failed)";
  assert.equal(describe(knex({ code: "23514", severity: "ERROR" })), expected);
  assert.equal(describe(knex({ code: "ER_DUP_ENTRY", sqlMessage: "it failed" })), expected);
  const exec = new Error("Command failed: pay\n12:00 - DEBUG - key secret");
  assert.equal(describe(Object.assign(exec, { code: 1 })), "Error: Command failed: pay");
});

test("a Prisma error keeps the driver's message, and no row", () => {
  for (const [message, expected] of Object.entries({
    "Message: `ERROR: violates positive\nDETAIL: Failing row (secret).`": "violates positive",
    "Message: `ERROR: no such function\nHINT: Add casts.`": "no such function",
    'PostgresError { message: "violates positive", detail: Some("secret") }': 'violates positive"',
    "Code: `23505`. Message: `Key (email)=(secret) already exists.`": "Key (email)",
    "Code: `23502`. Message: `Failing row contains (secret, null).`": "Failing row",
  })) {
    const error = new Error(`\nInvalid \`prisma.$executeRaw()\` invocation:\n\n\n${message}`);
    error.name = "PrismaClientKnownRequestError";
    assert.ok(describe(error).endsWith(`${expected})`), describe(error));
  }
});

test("an error after the stop signal is a warning", async (t) => {
  const logger = { warn: t.mock.fn(), error: t.mock.fn() };
  const { agent, answer, expect } = await script(t, { logger });
  agent.service({ election: "e" }, async (leadership) => {
    await leadership.sleep(Infinity);
    throw new Error("canceling statement");
  });
  agent.start();
  await expect("candidacies", grant(1));
  await answer(grant(1, { state: "stopping" }));
  await expect("leave", {}, { stopped: true });
  await agent.stop();
  assert.equal(logger.error.mock.callCount(), 0);
  assert.match(logger.warn.mock.calls[0].arguments[0], /asked to stop, .*canceling statement/);
});

test("a failing agent is logged every minute", async (t) => {
  const { agent, expect, lines } = await logged(t);
  agent.job({ job: "j" }, () => {});
  agent.start();
  for (let call = 0; call < 3; call++) await expect("workers", 503);
  assert.equal(lines.length, 1);
  const later = performance.now() + 61_000;
  t.mock.method(performance, "now", () => later);
  for (let call = 0; call < 2; call++) await expect("workers", 503);
  assert.deepEqual(lines, ["incumbent: 503", "incumbent: 503"]);
});

test("lead marks a lock only on request, and not in the body", async (t) => {
  const { agent, expect, server } = await script(t);
  const marks = [];
  server.on("request", (request) => marks.push(request.headers["incumbent-lock"]));
  for (const options of [{}, { asLock: true }]) {
    const rejected = assert.rejects(agent.lead({ election: "e", ...options }, assert.fail));
    assert.equal((await expect("candidacies", 401)).asLock, undefined);
    await rejected;
  }
  assert.deepEqual(marks, [undefined, "true"]);
});

test("lead reports only work that finishes by itself", async (t) => {
  const { agent, expect } = await script(t);
  for (const isStopped of [false, true]) {
    const stop = new AbortController();
    const led = agent.lead({ election: "e" }, async () => isStopped && stop.abort(), stop.signal);
    await expect("candidacies", grant(1));
    await expect("leave", {}, { stopped: true, ...(isStopped || { returned: true, token: 1 }) });
    await led;
  }
});

test("an error is stored as in the other languages, and before it is shortened", () => {
  const stored = (error) => failure(new FakeLeadership(), error).error;
  const table = readFileSync(new URL("../../stored-errors.txt", import.meta.url), "utf8");
  for (const line of table.match(/^[^#\n].*/gm)) {
    const sides = line.split(" => ");
    assert.equal(stored(sides[0]), sides.at(-1));
  }
  const cause = new Error(`https://pay/${"x".repeat(999)}?sig=Sesame`);
  assert.equal(stored(new Error("failed", { cause })), "Error: failed (Error: https://pay)");
  assert.match(describe(cause), /Sesame/);
});

test("ping throws unless the agent answers", async (t) => {
  const { agent, server } = await script(t);
  server.on("request", (request, response) =>
    response.writeHead(request.url === "/health" ? 200 : 404).end("this process is running"),
  );
  await agent.ping();
  server.close().closeAllConnections();
  await assert.rejects(agent.ping(), /no reply from the agent/);
});
