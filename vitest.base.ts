import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { configDefaults, defineConfig, type Plugin, type ViteUserConfig } from 'vitest/config';

/** The files of each part of `npm run test:long`, which sets `DSYS_PART` from its flags. */
const EXTENDED = 'test/**/*.extended.ts';
const MUTANTS = 'test/mutants*.long.ts';
const LONG = 'test/**/*.long.ts';
const PARTS: Record<string, { include: string[]; exclude: string[] }> = {
  extended: { include: [EXTENDED], exclude: [] },
  mutants: { include: [MUTANTS], exclude: [] },
  soak: { include: [LONG], exclude: [MUTANTS] },
  all: { include: [EXTENDED, LONG], exclude: [] },
};

/**
 * Runs at the end of a module. It turns the exported functions and objects into data properties, and then uses the
 * exports as a prototype, which makes V8 switch them from a hash table to a fixed layout.
 */
const SETTLE_EXPORTS = `(exports) => {
  for (const [name, value] of Object.entries(exports))
    if (Object(value) === value) Object.defineProperty(exports, name, { value, writable: true });
  function Probe() {}
  Probe.prototype = exports;
  const probe = new Probe();
  const read = () => probe.absent;
  for (let i = 0; i < 20; i++) read();
}`;

/** Vitest reaches every import through a getter, which V8 cannot inline. This makes calls between source files cheap. */
const plainExports: Plugin = {
  name: 'plain-exports',
  enforce: 'post',
  transform(code, id) {
    const hasLiveBindings = /^export (?:let|var) /m.test(code);
    if (hasLiveBindings || !/\/packages\/[^/]+\/src\/.*\.ts$/.test(id)) return null;
    return { code: `${code}\n;(${SETTLE_EXPORTS})(__vite_ssr_exports__);`, map: null };
  },
};

/**
 * The test configuration of every workspace. Tests import sources through the `@dsys/source` condition, so they need
 * no build, and write their results as JSON for the totals. The script that runs selects the files:
 *
 *     test         *.test.ts        short tests
 *     test:built   *.built.ts       short tests that need `dist`
 *     test:long    *.extended.ts    too slow for `npm test`; CI runs them, but only a quarter of the demos
 *                  *.long.ts        minutes each; CI runs a selection
 */
export function tests(more: ViteUserConfig['test'] = {}): ViteUserConfig {
  const long = process.env['DSYS_SCALE'] !== undefined;
  const built = process.env['npm_lifecycle_event'] === 'test:built';
  const results = long ? 'long' : built ? 'test-built' : 'test';
  const short = { include: [`test/**/*.${built ? 'built' : 'test'}.ts`], exclude: [] };
  const { include, exclude } = long ? PARTS[process.env['DSYS_PART'] ?? 'all']! : short;
  return defineConfig({
    // All workspaces share one root, because it is part of the `fsModuleCache` key. Watch mode uses the workspace
    // instead, to watch fewer files.
    root: process.argv.includes('run') ? import.meta.dirname : process.cwd(),
    plugins: [plainExports],
    resolve: { conditions: ['@dsys/source'] },
    ssr: { resolve: { conditions: ['@dsys/source'] } },
    test: {
      dir: process.cwd(),
      include,
      exclude: [...configDefaults.exclude, ...exclude],
      passWithNoTests: long,
      reporters: ['default', 'json'],
      outputFile: { json: join(process.cwd(), `.results/${results}.json`) },
      // These limits only stop hung tests. No test comes near them, even on a busy machine.
      testTimeout: 600_000,
      hookTimeout: 600_000,
      // Files share a worker's modules: to load and compile them for each file took a third of the time.
      isolate: false,
      // Packages load the sources of each other: each is compiled once, and kept below `node_modules` of the root.
      experimental: { fsModuleCache: true, fsModuleCachePath: keptModules() },
      ...more,
    },
  });
}

/**
 * Returns a cache folder per compiler configuration. With a shared folder, vitest would clear it on a lockfile change,
 * even during another run.
 */
function keptModules(): string {
  const hash = createHash('sha1');
  for (const name of ['pnpm-lock.yaml', 'tsconfig.base.json']) {
    const path = join(import.meta.dirname, name);
    if (existsSync(path)) hash.update(readFileSync(path));
  }
  return join(import.meta.dirname, 'node_modules', '.compiled', hash.digest('hex').slice(0, 12));
}
