// The Node.js worker of AgentSoakTest, which runs it beside the one-file client.
import { createInterface } from "node:readline";
import { json } from "node:stream/consumers";
import { getHeapSnapshot } from "node:v8";
import { Agent } from "./incumbent.mjs";

/** The other types are the engine's own, such as bytecode and inline caches. */
const COUNTED = ["object", "closure", "string", "concatenated string", "sliced string"];

let runs = 0;

/** @param {import("./incumbent.mjs").Leadership} leadership */
async function serve(leadership) {
  while (await leadership.sleep(200));
}

/** @returns {Promise<string>} */
async function measure() {
  const { snapshot, nodes } = /** @type {any} */ (await json(getHeapSnapshot()));
  const { node_fields: fields, node_types: types } = snapshot.meta;
  let objects = 0;
  for (let node = 0; node < nodes.length; node += fields.length) {
    if (COUNTED.includes(types[0][nodes[node]])) objects++;
  }
  return `${objects} ${process.getActiveResourcesInfo().length}`;
}

const agent = new Agent();
agent.service({ election: "node" }, serve);
agent.service({ election: "shared" }, serve);
agent.job({ job: "node" }, async () => {
  runs++;
});
agent.start();
for await (const request of createInterface({ input: process.stdin })) {
  console.log(request === "runs" ? `${runs}` : await measure());
}
process.exit();
