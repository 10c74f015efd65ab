// Compiles incumbent.mjs to CommonJS with declarations. The ES module re-exports that, so that an
// application that loads both has one set of classes.
import { copyFileSync, mkdirSync, writeFileSync } from "node:fs";
import ts from "typescript";
import * as library from "./incumbent.mjs";

// The compiler takes the module format from the file's extension.
mkdirSync("build", { recursive: true });
copyFileSync("incumbent.mjs", "build/incumbent.js");
const { compilerOptions } = ts.readConfigFile("tsconfig.json", ts.sys.readFile).config;
const overrides = { noEmit: false, noEmitOnError: true, declaration: true, outDir: "dist" };
const { options } = ts.convertCompilerOptionsFromJson({ ...compilerOptions, ...overrides }, ".");
const { diagnostics } = ts.createProgram(["build/incumbent.js"], options).emit();
if (diagnostics.length) {
  throw new Error(ts.formatDiagnostics(diagnostics, ts.createCompilerHost(options)));
}
writeFileSync("dist/incumbent.mjs", `export { ${Object.keys(library)} } from "./incumbent.js";\n`);
writeFileSync("dist/incumbent.d.mts", 'export * from "./incumbent.js";\n');
