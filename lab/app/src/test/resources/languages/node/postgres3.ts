// postgres3 URL ELECTION. See NodeLibrariesTest for its output and its writes.
import { Agent } from "incumbent";
import postgres from "postgres3";
import { onPostgresJs } from "./libraries.js";
import { writeAfterTermination } from "./termination.js";

const [url, election] = process.argv.slice(2);
for (const [name, library] of Object.entries(onPostgresJs(postgres as never, url))) {
  const logger = { warn: console.warn, error: (line: string) => console.log(`> ${name} ${line}`) };
  await writeAfterTermination(new Agent({ logger }), election, [[name, library]]);
}
process.exit(0);
