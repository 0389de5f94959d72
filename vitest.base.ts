import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join, resolve, sep } from 'node:path';
import type { Plugin, UserWorkspaceConfig, ViteUserConfig } from 'vitest/config';
import { parseCLI } from 'vitest/node';
import { IGNORED_FOLDERS, isSlow, selectTiers, slowFiles, TIERS, type Tier } from './vitest.tiers.ts';

type Settings = NonNullable<UserWorkspaceConfig['test']>;

/** Settings by workspace folder: `short` for the tiers of `npm test`, and `slow` for the others. */
type Overrides = Record<string, { readonly short?: Settings; readonly slow?: Settings }>;

const NODE_MAJOR = Number.parseInt(process.versions.node, 10);

/**
 * Short tests end before most optimized code pays off, and V8's background threads took half of a worker's time. These
 * flags make it optimize later and collect garbage less often. Node.js rejects a flag that its V8 lacks, so only the
 * version that CI tests gets them.
 */
const SHORT_TEST_FLAGS =
  NODE_MAJOR === 26
    ? [
        '--invocation-count-for-turbofan=30000',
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
 * Returns the configuration for the tests below the working directory, with one project per selected tier. Tests import
 * sources through the `@dsys/source` condition, so they need no build, and write their results as JSON for the totals.
 */
export function tests(overrides: Overrides = {}): ViteUserConfig {
  const { filter, options } = parseCLI(['vitest', ...process.argv.slice(2)], { allowUnknownOptions: true });
  const tiers = selectTiers([options.project ?? []].flat(), filter, process.env['DSYS_SCALE'] !== undefined);
  const results = tiers.some(isSlow) ? 'long' : tiers.includes('built') ? 'test-built' : 'test';

  // Packages load the sources of each other: each is compiled once, and kept below `node_modules` of the root.
  const moduleCache = { fsModuleCache: true, fsModuleCachePath: keptModules() };
  const project = (tier: Tier): UserWorkspaceConfig => ({
    plugins: [plainExports],
    resolve: { conditions: ['@dsys/source'] },
    ssr: { resolve: { conditions: ['@dsys/source'] } },
    test: { ...settingsOf(tier, filter, overrides), ...moduleCache },
  });

  return {
    // All workspaces share one root, because it is part of the `fsModuleCache` key. Watch mode uses the workspace
    // instead, to watch fewer files.
    root: options.run ? import.meta.dirname : process.cwd(),
    test: {
      projects: tiers.map(project),
      // A workspace may have no file in a part or a share, but a name that matches nothing is a mistake.
      passWithNoTests: tiers.every(isSlow) && filter.length === 0,
      reporters: ['default', 'json'],
      outputFile: { json: resolve(`.results/${results}.json`) },
      ...moduleCache,
    },
  };
}

function settingsOf(tier: Tier, filters: readonly string[], overrides: Overrides): Settings {
  // This only stops hung tests. No test comes near it, even on a busy machine.
  const timeoutMs = isSlow(tier) ? 600_000 : 60_000;
  const common: Settings = {
    name: tier,
    dir: process.cwd(),
    exclude: [`**/{${IGNORED_FOLDERS},.*}/**`],
    tags: [{ name: 'extended', description: 'Too slow for `npm test`.' }],
    sequence: { groupOrder: TIERS.indexOf(tier) },
    testTimeout: timeoutMs,
    hookTimeout: timeoutMs,
    // Files share a worker's modules: to load and compile them for each file took a third of the time.
    isolate: false,
  };
  const overridesFor = (paths: readonly string[]): (Settings | undefined)[] =>
    Object.entries(overrides)
      .filter(([folder]) => paths.some((path) => resolve(path).startsWith(join(import.meta.dirname, folder) + sep)))
      .map(([, { short, slow }]) => (isSlow(tier) ? slow : short));

  if (!isSlow(tier)) {
    const include = [`**/*.${tier === 'built' ? 'built' : 'test'}.ts`];
    const own = { include, tagsFilter: ['!extended'], execArgv: SHORT_TEST_FLAGS };
    return Object.assign(common, own, ...overridesFor(['test']));
  }

  const { DSYS_PART, DSYS_SHARE, DSYS_SCALE = '1' } = process.env;
  const include = slowFiles(tier, DSYS_PART, DSYS_SHARE);
  const isNamed = (file: string): boolean =>
    filters.some((filter) => resolve(file).includes(join(filter.replace(/:\d+$/, ''))));
  const selected = filters.length === 0 ? include : include.filter(isNamed);
  return Object.assign(common, { include, env: { DSYS_SCALE } }, ...overridesFor(selected));
}

/**
 * Returns a cache folder per compiler configuration. With a shared folder, vitest would clear it on a lockfile change,
 * even during another run.
 */
function keptModules(): string {
  const hash = createHash('sha1');
  for (const name of ['pnpm-lock.yaml', 'tsconfig.base.json', 'vitest.base.ts']) {
    const path = join(import.meta.dirname, name);
    if (existsSync(path)) hash.update(readFileSync(path));
  }
  return join(import.meta.dirname, 'node_modules', '.compiled', hash.digest('hex').slice(0, 12));
}
