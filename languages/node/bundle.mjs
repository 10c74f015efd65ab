// Joins the modules of src/ into incumbent.mjs, the file that users copy. Run `npm run bundle`.
import { readFileSync, writeFileSync } from "node:fs";
import * as api from "./src/index.mjs";

const HEADER = `// Leader election with fencing tokens, and scheduled jobs, through \`incumbent agent\`.
//
// This file needs only Node.js 26 or later, so you can copy it instead of installing the package.
// See docs/guides/other-languages.md. It is generated from src/ by \`npm run bundle\`: do not edit it.
`;
const IMPORT = /^(?:import|export) [^;=(]* from "(.+)";\n/gm;
const TYPE_IMPORT = /^\/\*\* @import .*\n/gm;
const EXPORT = /^export ((?:async )?(?:class|const|function) (\w+))/gm;

export const BUNDLE = new URL("incumbent.mjs", import.meta.url);

/** Puts each module after those that it imports. They share one scope, so names must be unique. */
export function bundle() {
  const builtins = new Set();
  const modules = new Map();
  const add = (path) => {
    if (modules.has(path)) return;
    const source = readFileSync(new URL(`src/${path}`, import.meta.url), "utf8");
    for (const [line, from] of source.matchAll(IMPORT)) {
      if (from.startsWith("node:")) builtins.add(line);
      else add(from);
    }
    const body = source
      .replace(IMPORT, "")
      .replace(TYPE_IMPORT, "")
      .replace("export {};", "")
      .replace(EXPORT, (exported, declaration, name) => (name in api ? exported : declaration));
    modules.set(path, `${body.trim()}\n`);
  };
  add("./types.mjs");
  add("./index.mjs");
  return [HEADER, [...builtins].sort().join(""), ...modules.values()].join("\n");
}

if (import.meta.main) writeFileSync(BUNDLE, bundle());
