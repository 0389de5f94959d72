import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { defineConfig, type Plugin, type ViteUserConfig } from 'vitest/config';

/** The tests against the latest release, which CI always runs. */
const UPGRADES = /-94422cc9\.extended\.ts$/;
const MUTANTS = /^test\/mutants[^/]*\.long\.ts$/;

/** Whether a file has extended tests. A file of short tests in which some have the tag `extended` runs whole. */
function isExtended(file: string): boolean {
  if (!/\.(test|built)\.ts$/.test(file)) return file.endsWith('.extended.ts');
  return /\btags: .*'extended'/.test(readFileSync(file, 'utf8'));
}

/** The files of each part of `npm run test:long`, which sets `DSYS_PART` from its flags. */
const PARTS: Record<string, (file: string) => boolean> = {
  extended: isExtended,
  upgrades: (file) => UPGRADES.test(file),
  mutants: (file) => MUTANTS.test(file),
  soak: (file) => file.endsWith('.long.ts') && !MUTANTS.test(file),
  all: (file) => isExtended(file) || file.endsWith('.long.ts'),
};

/**
 * Returns the workspace's files for a part. A share such as `3/4` selects the third extended file, the seventh and so
 * on, and none of the upgrade tests. Each workspace starts counting at another offset, so that the shares are even.
 */
function longFiles(part = 'all', share?: string): string[] {
  const files = readdirSync('test', { recursive: true, encoding: 'utf8' })
    .map((name) => `test/${name.replaceAll('\\', '/')}`)
    .filter(PARTS[part]!)
    .sort();
  if (part !== 'extended' || share === undefined) return files;
  const [index = 0, count = 0] = share.split('/').map(Number);
  if (!(Number.isInteger(index) && Number.isInteger(count) && index >= 1 && index <= count))
    throw new RangeError(`DSYS_SHARE must be such as 3/4, got ${share}`);
  const offset = createHash('sha1').update(basename(process.cwd())).digest()[0]!;
  return files.filter((file) => !UPGRADES.test(file)).filter((_, i) => (i + offset) % count === index - 1);
}

/**
 * Short tests end before most optimized code pays off, and V8's background threads took half of a worker's time. These
 * flags make it optimize later and collect garbage less often. Later versions of Node.js reject the first one.
 */
const SHORT_TEST_FLAGS = process.versions.node.startsWith('20.')
  ? [
      '--interrupt-budget=600000',
      '--min-semi-space-size=64',
      '--max-semi-space-size=64',
      '--initial-old-space-size=512',
      '--single-threaded-gc',
      '--no-flush-bytecode',
    ]
  : [];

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
 *     test:long    *.extended.ts    too slow for `npm test`, as are tests with the tag `extended`; CI runs a share
 *                  *.long.ts        minutes each; CI runs a selection
 */
export function tests(more: ViteUserConfig['test'] = {}): ViteUserConfig {
  const long = process.env['DSYS_SCALE'] !== undefined;
  const built = process.env['npm_lifecycle_event'] === 'test:built';
  const results = long ? 'long' : built ? 'test-built' : 'test';
  const short = [`test/**/*.${built ? 'built' : 'test'}.ts`];
  const include = long ? longFiles(process.env['DSYS_PART'], process.env['DSYS_SHARE']) : short;
  // This only stops hung tests. No test comes near it, even on a busy machine.
  const timeoutMs = long ? 600_000 : 60_000;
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
      tags: [{ name: 'extended', description: 'Too slow for `npm test`.' }],
      ...(long ? {} : { tagsFilter: ['!extended'] }),
      passWithNoTests: long,
      reporters: ['default', 'json'],
      outputFile: { json: join(process.cwd(), `.results/${results}.json`) },
      testTimeout: timeoutMs,
      hookTimeout: timeoutMs,
      execArgv: long ? [] : SHORT_TEST_FLAGS,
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
