// Compiled as CommonJS and as an ES module. Jest runs the former, with no configuration.
import { expect, test } from "@jest/globals";
import { Agent, FakeRun, type AgentOptions, type Campaign, type Job, type Run } from "incumbent";

// @ts-expect-error: the declarations know the options.
export const misspelled: Job = { job: "invoice", chron: "0 2 * * *" };

// An option may be undefined, also with exactOptionalPropertyTypes, which `tsc --init` turns on.
type Options = AgentOptions & Campaign & Job;
export const unset = (options: { [K in Exclude<keyof Options, "election" | "job">]: undefined }) =>
  [options, { ...options, election: "e" }, { ...options, job: "j" }] satisfies [AgentOptions, Campaign, Job];

async function invoice(run: Run): Promise<number> {
  await run.fence(async () => {});
  await run.complete(async () => {});
  return run.scheduledFor.getUTCFullYear();
}

test("a job takes a fake run", async () => {
  const run = new FakeRun({ attempt: 2 });
  expect([await invoice(run), run.completed]).toEqual([2000, true]);
});

test("a service leads inside Jest's sandbox", async () => {
  const agent = new Agent();
  const token = new Promise<number>((resolve) => {
    agent.service({ election: "jest" }, (leadership) => resolve(leadership.token));
  });
  agent.start();
  expect(await token).toBeGreaterThan(0);
  await agent.stop();
}, 120000);
