import assert from "node:assert/strict";
import { EventEmitter, on, once } from "node:events";
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { Agent } from "../src/index.mjs";

export const ANY = Symbol("any call");
export const STANDBY = { id: "c", state: "standby", token: null };
export const SQL = { fence: ["lock", "check"], complete: [] };
export const TRANSACTIONAL = { sql: { db: { ...SQL, complete: ["complete"] } } };
export const grant = (token, further) => ({
  ...{ id: "c", state: "leading", token, validMillis: 600000, maxWallGainMillis: 60000 },
  ...{ sql: { db: SQL }, run: { job: "j", scheduledForMillis: 1000, attempt: 2 }, ...further },
});

/** An agent that holds each call until the test gives its reply: a body or an HTTP status. */
export async function script(t, options) {
  const calls = new EventEmitter();
  const [posts, polls] = [on(calls, "POST"), on(calls, "GET")];
  const server = createServer((request, response) => calls.emit(request.method, request, response));
  await once(server.listen(0, "127.0.0.1"), "listening");
  process.env.INCUMBENT_AGENT = `http://127.0.0.1:${server.address().port}`;
  const agent = new Agent(options);
  t.mock.method(console, "error", () => {});
  t.mock.method(console, "warn", () => {});
  t.after(() => {
    server.close().closeAllConnections();
    return agent.stop();
  });
  const send = (response, reply) =>
    response.writeHead(typeof reply === "number" ? reply : 200).end(JSON.stringify(reply));
  const answer = async (reply) => send((await polls.next()).value[1], reply);
  const expect = async (call, reply, expected) => {
    const [request, response] = (await posts.next()).value;
    const body = await json(request);
    send(response, reply);
    if (call !== ANY) assert.equal(request.url.split("/").pop(), call);
    assert.deepEqual(body, expected ?? body);
    return body;
  };
  return { agent, answer, expect, server };
}

export function skipSleeps(t) {
  const real = setTimeout;
  t.mock.method(globalThis, "setTimeout", (callback, millis, ...rest) =>
    real(callback, callback.name === "wake" ? 0 : millis, ...rest),
  );
}
