import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { BUNDLE, bundle } from "../bundle.mjs";
import { Agent, FakeLeadership, FakeRun, StoppedError, VERSION } from "../src/index.mjs";
import { ANY, grant, script, skipSleeps, SQL, STANDBY, TRANSACTIONAL } from "./script.mjs";

test("a service reports each error and backs off up to a minute", async (t) => {
  const { agent, expect } = await script(t);
  const [delays, real] = [[], setTimeout];
  t.mock.method(globalThis, "setTimeout", (callback, millis, ...rest) => {
    if (callback.name !== "wake") return real(callback, millis, ...rest);
    delays.push(millis / 1000);
    return real(callback);
  });
  agent.service({ election: "e" }, () => Promise.reject(new Error("boom\nrow")));
  const rejected = assert.rejects(agent.run(), { status: 401 });
  for (let token = 1; token <= 8; token++) {
    await expect("candidacies", grant(token));
    await expect("leave", {}, { stopped: true, error: "Error: boom" });
  }
  await expect("candidacies", 401);
  await rejected;
  assert.deepEqual(delays, [1, 2, 4, 8, 16, 32, 60, 60]);
});

test("start retries a rejection, and a standby stops during its poll", async (t) => {
  const { agent, answer, expect } = await script(t);
  agent.service({ election: "e" }, assert.fail);
  agent.start();
  await expect("candidacies", 401);
  await expect("candidacies", STANDBY);
  await answer(STANDBY);
  await Promise.all([agent.stop(), expect("leave", {}, { stopped: true })]);
});

test("after SIGTERM, a leader stays valid until its work has returned", async (t) => {
  const { agent, answer, expect } = await script(t);
  const sql = [];
  let ended;
  agent.service({ election: "e" }, async (leadership) => {
    ended = leadership;
    process.kill(process.pid, "SIGTERM");
    sql.push(await leadership.sleep(Infinity));
    await answer(grant(1));
    await answer(grant(1));
    await leadership.fence(async (statement) => sql.push(statement));
    leadership.signal.throwIfAborted();
  });
  const running = agent.run();
  await expect("candidacies", grant(1));
  await Promise.all([running, expect("leave", {}, { stopped: true })]);
  assert.deepEqual(sql, [false, "lock", "check"]);
  await assert.rejects(ended.fence(assert.fail), StoppedError);
});

test("the fence rejects ambiguity, callbacks, and a lease that ends meanwhile", async (t) => {
  const { agent, answer, expect } = await script(t);
  const led = agent.lead({ election: "e" }, async (leadership) => {
    await assert.rejects(leadership.fence(assert.fail), /\[a,b\]/);
    await assert.rejects(leadership.fence({ query() {} }, "a"), /no promise/);
    const fenced = leadership.fence(() => leadership.sleep(Infinity), "a");
    await Promise.all([assert.rejects(fenced, StoppedError), answer(grant(2))]);
  });
  await expect("candidacies", grant(1, { sql: { a: SQL, b: SQL } }));
  await Promise.all([led, expect("leave", {})]);
});

test("any failure of the fence aborts the transaction", async (t) => {
  const { agent, expect } = await script(t);
  const sql = [];
  const execute = async (statement) => {
    sql.push(statement);
    if (statement !== "a") throw new Error(statement);
  };
  const led = agent.lead({ election: "e" }, async (leadership) => {
    await assert.rejects(leadership.fence(execute), /lock/);
    return leadership;
  });
  await expect("candidacies", grant(1, { sql: { db: { ...SQL, abort: ["a", "b", "c"] } } }));
  await expect("leave", {});
  await assert.rejects((await led).fence(execute), StoppedError);
  assert.deepEqual(sql, ["lock", "a", "b", "a", "b"]);
});

test("an error is reported with its cause, even if it cannot be printed", async (t) => {
  const { agent, expect } = await script(t);
  const errors = [new AggregateError([new Error("refused")]), { toString: assert.fail }];
  agent.job({ job: "j" }, () => Promise.reject(errors.shift()));
  agent.start();
  await expect("workers", grant(1));
  await expect("stopped", grant(2), { token: 1, error: "AggregateError (Error: refused)" });
  await expect("stopped", STANDBY, { token: 2, error: "an error without a message" });
});

test("a rejected campaign is not sent again", async (t) => {
  const { agent, expect } = await script(t);
  const failed = assert.rejects(
    agent.lead({ election: "e" }, () => assert.fail()),
    { status: 400 },
  );
  assert.equal((await expect("candidacies", 400)).announce, true);
  await failed;
});

test("a job reports each outcome with its token, and registers again", async (t) => {
  const { agent, answer, expect } = await script(t);
  const tokens = [];
  agent.job({ job: "j" }, (run) => {
    assert.deepEqual([run.job, run.scheduledFor, run.attempt], ["j", new Date(1000), 2]);
    tokens.push(run.token);
    if (run.token === 1) throw new Error("boom");
    if (run.token === 4) void agent.stop();
  });
  agent.start();
  const first = await expect("workers", { ...STANDBY, state: "elected" });
  await answer(grant(1));
  await expect("stopped", grant(2, { state: "stopping" }), { token: 1, error: "Error: boom" });
  await expect("stopped", grant(3), { token: 2, declined: true });
  await expect("stopped", 503, { token: 3, returned: true });
  await expect("stopped", 404, { token: 3, returned: true });
  await expect("leave", {}, { stopped: true, token: 3, returned: true });
  assert.notEqual((await expect("workers", grant(4))).requestId, first.requestId);
  await expect("leave", {}, { stopped: true, token: 4, returned: true });
  assert.deepEqual(tokens, [1, 3, 4]);
});

test("a run that has timed out cannot complete", async (t) => {
  const { agent, answer, expect } = await script(t);
  agent.job({ job: "j" }, (run) => run.sleep(Infinity).then(() => run.complete(async () => {})));
  agent.start();
  await expect("workers", grant(1, TRANSACTIONAL));
  await answer(grant(1, { state: "stopping", reason: "timeout" }));
  await expect("stopped", { state: "lost" }, { token: 1 });
  await expect("leave", {}, { stopped: true, declined: true });
});

test("a transactional run fails without its completion", async (t) => {
  const { agent, expect } = await script(t);
  agent.job({ job: "j" }, (run) => run.token === 1 || run.complete(async () => {}));
  agent.start();
  await expect("workers", grant(1, TRANSACTIONAL));
  assert.match((await expect("stopped", grant(2, TRANSACTIONAL))).error, /`complete`/);
  await expect("stopped", STANDBY, { token: 2, returned: true });
});

test("a run is reported even if its error cannot be logged", async (t) => {
  const { agent, expect } = await script(t);
  console.error.mock.mockImplementationOnce(assert.fail);
  agent.job({ job: "j" }, () => Promise.reject(new Error("boom")));
  agent.start();
  await expect("workers", grant(1));
  await expect("stopped", STANDBY, { token: 1, error: "Error: boom" });
});

test("a generator behind a wrapper fails", async (t) => {
  const { agent, expect } = await script(t);
  agent.job({ job: "j" }, () => (async function* () {})());
  agent.start();
  await expect("workers", grant(1));
  assert.match((await expect("stopped", STANDBY)).error, /generator/);
});

test("work that delays the stop is logged", async (t) => {
  const { agent, expect } = await script(t);
  skipSleeps(t);
  const logged = new Promise((resolve) => console.warn.mock.mockImplementation(resolve));
  agent.service({ election: "e" }, () => {
    void agent.stop();
    return logged;
  });
  agent.start();
  await expect("candidacies", grant(1));
  assert.match(await logged, /the service e was asked to stop/);
  await expect("leave", {}, { stopped: true });
});

test("an attempt that is left behind delays neither a rejection nor the stop", async (t) => {
  const { agent, answer, expect } = await script(t);
  skipSleeps(t);
  agent.job({ job: "j" }, () => new Promise(() => {}));
  agent.start();
  await expect("workers", grant(1));
  await answer(grant(1, { state: "lost", reason: "timeout", validMillis: 0 }));
  await expect("workers", 401);
  await expect("workers", STANDBY);
  await answer(STANDBY);
  await Promise.all([agent.stop(), expect("leave", {})]);
});

test("up to three hung attempts are left behind", async (t) => {
  const { agent, answer, expect } = await script(t);
  const [finish, real] = [[], setTimeout];
  skipSleeps(t);
  agent.job({ job: "j" }, () => new Promise((resolve) => finish.push(resolve)));
  agent.start();
  for (const token of [1, 2, 3]) {
    await expect("workers", grant(token));
    await answer(grant(token, { state: "lost", reason: "timeout", validMillis: 0 }));
  }
  await new Promise((resolve) => real(resolve, 500));
  finish[0]();
  await expect("leave", {}, { stopped: true, token: 1 });
  await expect("workers", grant(4));
  await answer(grant(4, { state: "lost", reason: "timeout", validMillis: 0 }));
  await agent.stop();
});

test("by default, a short run finishes, and a service stops immediately", async (t) => {
  const { agent, answer, expect } = await script(t);
  const stopped = new Promise((resolve) => {
    agent.service({ election: "e" }, (leadership) => leadership.sleep(Infinity).then(resolve));
  });
  agent.job({ job: "j" }, async (run) => {
    await answer(grant(1));
    await answer(grant(1));
    void agent.stop();
    await stopped;
    await run.sleep(1);
    run.signal.throwIfAborted();
  });
  agent.start();
  await expect(ANY, grant(1));
  await expect(ANY, grant(1));
  const reports = [await expect("leave", {}), await expect("leave", {})];
  assert.deepEqual(
    new Set(reports),
    new Set([{ stopped: true }, { stopped: true, token: 1, returned: true }]),
  );
});

for (const shutdownTimeoutMillis of [0, 1]) {
  test(`a run is stopped after a shutdown timeout of ${shutdownTimeoutMillis} ms`, async (t) => {
    const { agent, expect } = await script(t, { shutdownTimeoutMillis });
    agent.job({ job: "j" }, async (run) => {
      void agent.stop();
      if (run.signal.aborted !== !shutdownTimeoutMillis) return;
      await run.sleep(Infinity);
      run.signal.throwIfAborted();
    });
    agent.start();
    await expect("workers", grant(1));
    await expect("leave", {}, { stopped: true, token: 1 });
  });
}

const SHUTDOWN = grant(1, { state: "stopping", reason: "shutdown" });

test("the agent's shutdown lets a run finish, unless it is cancelled", async (t) => {
  const { agent, answer, expect } = await script(t, { shutdownTimeoutMillis: 3_600_000 });
  let wasAborted;
  agent.job({ job: "j" }, async (run) => {
    await answer(SHUTDOWN);
    await answer(SHUTDOWN);
    wasAborted = run.signal.aborted;
    await answer({ ...SHUTDOWN, reason: "cancelled" });
    await run.sleep(Infinity);
  });
  agent.start();
  await expect("workers", grant(1));
  await expect("stopped", STANDBY, { token: 1 });
  assert.equal(wasAborted, false);
});

for (const shutdownTimeoutMillis of [0, 1]) {
  test(`the agent's shutdown stops a run after ${shutdownTimeoutMillis} ms`, async (t) => {
    const { agent, answer, expect } = await script(t, { shutdownTimeoutMillis });
    agent.job({ job: "j" }, async (run) => {
      await answer(SHUTDOWN);
      await run.sleep(Infinity); // Returning now is an interruption too.
    });
    agent.start();
    await expect("workers", grant(1));
    await expect("stopped", STANDBY, { token: 1 });
  });
}

test("mistakes in the set-up are rejected", async (t) => {
  const { agent } = await script(t);
  assert.throws(() => new Agent("localhost:1"), /HTTP URL/);
  assert.throws(() => new Agent("", "two\nlines"), /control character/);
  assert.throws(() => new Agent({ shutdownTimeout: 20 }), /no option shutdownTimeout\./);
  assert.throws(() => new Agent({ shutdownTimeoutMillis: "20s" }), RangeError);
  assert.throws(() => new Agent({ logger: console.log }), /lacks `warn`/);
  assert.throws(() => agent.start(), /No service/);
  assert.throws(() => agent.job({ job: "j" }, async function* () {}), /generator/);
  agent.job({ job: "j" }, assert.fail);
  assert.throws(() => agent.job({ job: "j" }, assert.fail), /already registered/);
  agent.start();
  assert.throws(() => agent.job({ job: "late" }, assert.fail), /has started/);
});

test("the fakes stop, lose, and complete only after the fence", async () => {
  const leadership = new FakeLeadership({ stopAfter: 1 });
  assert.deepEqual([await leadership.sleep(1e9), await leadership.sleep(1e9)], [true, false]);
  await leadership.fence(assert.fail);
  leadership.lose();
  await assert.rejects(leadership.fence(assert.fail), StoppedError);
  const run = new FakeRun({ job: "invoice" });
  await assert.rejects(run.complete(assert.fail), /not fenced/);
  await run.fence(assert.fail);
  await run.complete(assert.fail);
  assert.deepEqual([run.completed, run.idempotencyKey], [true, "invoice@2000-01-01T00:00:00Z"]);
});

test("the version is the package's", () => {
  assert.equal(
    VERSION,
    JSON.parse(readFileSync(new URL("../package.json", import.meta.url))).version,
  );
});

test("the file to copy is current", () => {
  assert.ok(readFileSync(BUNDLE, "utf8") === bundle(), "Run `npm run bundle`.");
});
