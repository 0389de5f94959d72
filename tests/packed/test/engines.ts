/** Runs one bundled program on each supported JavaScript runtime. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { HERE, newFolder, openBrowser } from '@dsys/machine-kit';
import { build } from 'esbuild';
import { installTool, RUNTIMES, succeed } from './tools.ts';

/** Runs the output of `bundleProgram`, and returns the result of its `main`. */
export type Engine = (bundle: string) => Promise<unknown>;

const PRINT = 'console.log(JSON.stringify(program.main()));';
const cwd = newFolder('dsys-engines-');
const installed = new Map<string, Promise<void>>();

/** Bundles a module that exports `main`, whose result must be JSON. Packages are resolved from `resolveDir`. */
export async function bundleProgram(contents: string, resolveDir: string): Promise<string> {
  const stdin = { contents, resolveDir };
  const { outputFiles } = await build({ stdin, bundle: true, format: 'iife', globalName: 'program', write: false });
  return outputFiles[0]!.text;
}

async function commandOf(name: keyof typeof RUNTIMES): Promise<string> {
  await installed.getOrInsertComputed(name, () => installTool(join(cwd, name), RUNTIMES[name]));
  return join(cwd, name, 'node_modules/.bin', name);
}

async function run(text: string, command: string, ...args: string[]): Promise<unknown> {
  writeFileSync(join(cwd, 'main.mjs'), text);
  const env = { NODE_OPTIONS: '', DENO_DIR: join(cwd, 'cache'), DENO_NO_UPDATE_CHECK: '1', FORCE_COLOR: '' };
  return JSON.parse(await succeed(command, args, { cwd, env, timeoutMs: 120_000 }));
}

/** From the compatibility date 2025-06-01, workerd compiles WebAssembly in global scope. */
async function inWorkerd(bundle: string, compatibilityDate: string): Promise<unknown> {
  const worker = `(modules = [(name = "main", esModule = embed "main.mjs")], compatibilityDate = "${compatibilityDate}")`;
  const config = `using Workerd = import "/workerd/workerd.capnp";
    const config :Workerd.Config = (services = [(name = "main", worker = ${worker})]);`;
  writeFileSync(join(cwd, 'config.capnp'), config);
  return run(`${bundle} export default { test() { ${PRINT} } };`, await commandOf('workerd'), 'test', 'config.capnp');
}

async function inChromium(bundle: string): Promise<unknown> {
  const browser = await openBrowser();
  try {
    const page = await browser.newPage();
    await page.addScriptTag({ content: bundle });
    return await page.evaluate('program.main()');
  } finally {
    await browser.close();
  }
}

/** The engines share a folder, so run one at a time. */
export const ENGINES = {
  'Node.js': (bundle) => run(bundle + PRINT, HERE.path, 'main.mjs'),
  'Node.js without WebAssembly': (bundle) =>
    run(`delete globalThis.WebAssembly; ${bundle} ${PRINT}`, HERE.path, 'main.mjs'),
  Bun: async (bundle) => run(bundle + PRINT, await commandOf('bun'), '--no-install', 'main.mjs'),
  Deno: async (bundle) => run(bundle + PRINT, await commandOf('deno'), 'run', 'main.mjs'),
  workerd: (bundle) => inWorkerd(bundle, '2025-06-01'),
  'workerd without WebAssembly': (bundle) => inWorkerd(bundle, '2025-01-01'),
  Chromium: inChromium,
} satisfies Record<string, Engine>;
