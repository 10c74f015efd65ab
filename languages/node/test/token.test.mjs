import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { test } from "node:test";
import { Http } from "../src/http.mjs";

/** An agent that creates its token while the first call is under way. */
async function start(t) {
  const seen = [];
  const home = (process.env.HOME = mkdtempSync(`${tmpdir()}/incumbent-`));
  mkdirSync(`${home}/.incumbent`);
  const create = () => writeFileSync(`${home}/.incumbent/agent-${port}.token`, "secret\n");
  const server = createServer(({ headers }, response) => {
    seen.push(headers.authorization);
    create();
    response.writeHead(headers.authorization === "Bearer secret" ? 200 : 401).end("{}");
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address();
  t.after(() => {
    server.close().closeAllConnections();
    rmSync(home, { recursive: true });
  });
  const call = (host, token) => new Http(`http://${host}:${port}`, token).call("/e", null, 60000);
  return { seen, create, call };
}

test("finds a default token that appears, and prefers a given one", async (t) => {
  const { seen, call } = await start(t);
  await call("127.0.0.1", "");
  await assert.rejects(call("127.0.0.1", "given"), { status: 401 });
  assert.deepEqual(seen, [undefined, "Bearer secret", "Bearer given"]);
});

test("has no default token for other hosts", async (t) => {
  const { seen, create, call } = await start(t);
  create();
  t.mock.method(globalThis, "fetch", (_, { headers }) => {
    seen.push(headers.Authorization);
    return new Response("{}");
  });
  await call("127.0.0.1.example", "");
  await call("192.0.2.1", "");
  assert.deepEqual(seen, [undefined, undefined]);
});
