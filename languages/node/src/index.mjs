export { Agent } from "./agent.mjs";
export { AgentError, StoppedError } from "./errors.mjs";
export { FakeLeadership, FakeRun } from "./fakes.mjs";
export { Leadership, Run } from "./leadership.mjs";

export const VERSION = "0.14.0";
