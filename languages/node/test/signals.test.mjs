import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { test } from "node:test";
import { grant, script } from "./script.mjs";

/** Starts a process whose job gets SIGTERM and then runs the code. Returns its exit. */
function afterSigterm(t, code) {
  const program = `
    import { setTimeout as sleep } from "node:timers/promises";
    import { Agent } from "${new URL("../src/index.mjs", import.meta.url)}";
    const agent = new Agent();
    agent.job({ job: "j" }, async () => {
      process.kill(process.pid, "SIGTERM");
      await sleep(100);
      ${code};
      await sleep(100);
    });
    await agent.run();
    process.exitCode = process.listenerCount("SIGTERM") + process.listenerCount("SIGINT");`;
  const child = spawn(process.execPath, ["--input-type=module", "--eval", program]);
  t.after(() => child.kill("SIGKILL"));
  return once(child, "exit");
}

for (const signal of ["SIGTERM", "SIGINT"]) {
  test(`a forwarded ${signal} lets the run finish`, async (t) => {
    const { expect } = await script(t);
    const exit = afterSigterm(t, `process.kill(process.pid, "${signal}")`);
    await expect("workers", grant(1));
    const left = expect("leave", {}, { stopped: true, token: 1, returned: true });
    assert.deepEqual(await exit, [0, null]);
    await left;
  });
}

test("a signal after a second ends the process", async (t) => {
  const { expect } = await script(t);
  const exit = afterSigterm(t, `await sleep(1100); process.kill(process.pid, "SIGTERM")`);
  await expect("workers", grant(1));
  assert.deepEqual(await exit, [null, "SIGTERM"]);
});
