// Compiles incumbent.mjs to CommonJS with declarations. The ES module re-exports that, so that an
// application that loads both has one set of classes. Node.js can `require` an ES module, but Jest
// does so only with --experimental-vm-modules.
import { execFileSync } from "node:child_process";
import { copyFileSync, mkdirSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import * as library from "./incumbent.mjs";

// The compiler takes the module format from the file's extension.
mkdirSync("build", { recursive: true });
copyFileSync("incumbent.mjs", "build/incumbent.js");
const tsc = fileURLToPath(new URL("bin/tsc", import.meta.resolve("typescript/package.json")));
execFileSync(process.execPath, [tsc, "--project", "tsconfig.build.json"], { stdio: "inherit" });
writeFileSync("dist/incumbent.mjs", `export { ${Object.keys(library)} } from "./incumbent.js";\n`);
writeFileSync("dist/incumbent.d.mts", 'export * from "./incumbent.js";\n');
