// The scenario's application: app.mjs URL NAME MODE. See ClientPrograms for its output.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { Agent } from "./incumbent.mjs";

const [url, name, mode] = process.argv.slice(2);
const agent = new Agent(url);
const now = () => String(process.hrtime.bigint());
const print = (...words) => console.log(words.join(" "));

async function write({ token, grant }) {
  const call = now();
  const child = spawn("sh", ["write.sh", token, grant, `${name}-${call}`], { stdio: "inherit" });
  const [code] = await once(child, "exit");
  print("write", token, call, now(), code);
}

if (mode === "basics") {
  await agent.lead({ election: " " }, async () => {}).catch((e) => print("rejected", e.status));
  const election = `a/${name}`;
  const token = await agent.lead({ election, metadata: "here" }, async (leadership) => {
    print("leader", (await agent.leader(election, 0)).metadata);
    const wall = Date.now;
    for (const shift of [0, -3600e3, 3600e3, 0]) {
      Date.now = () => wall() + shift;
      print("stop", leadership.signal.aborted);
    }
    return leadership.token;
  });
  print("vacant", (await agent.leader(election, token)) === null);
}

if (mode === "preferred") {
  const preference = { priority: 1, preferAfterMillis: 500, preferIntervalMillis: 1000 };
  await agent.lead({ election: name, ...preference }, async () => print("leads"));
}

while (mode !== "basics" && mode !== "preferred") {
  await agent.lead({ election: "ledger", name, fences: ["db"] }, async (leadership) => {
    for (let call = now(); !leadership.signal.aborted; call = now()) {
      print("valid", leadership.token, call, now());
      await write(leadership);
      await sleep(200, null, { signal: leadership.signal }).catch(() => {});
    }
    await write(leadership);
    print("stopped", leadership.token);
  });
}
