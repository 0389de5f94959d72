/**
 * The test tiers, and the files that a Vitest command selects from each.
 *
 *     short      *.test.ts        tests of the sources
 *     built      *.built.ts       short tests that need `dist`
 *     extended   *.extended.ts    too slow for `npm test`, as are tests with the tag `extended`; CI runs a share
 *     long       *.long.ts        minutes each; CI runs a selection, and all of them nightly
 *
 * `docs/decisions/0066-test-time-budget.md` has the time budgets.
 */
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { basename } from 'node:path';

export const TIERS = ['short', 'built', 'extended', 'long'] as const;
export type Tier = (typeof TIERS)[number];
export type SlowTier = 'extended' | 'long';

/** Folders without tests of this repository. Fixtures and frozen programs have files with the same suffixes. */
export const IGNORED_FOLDERS: readonly string[] = ['node_modules', 'dist', 'fixture', 'vectors'];

/** The tests against the latest release, which CI always runs. */
const UPGRADES = /-latest\.extended\.ts$/;

export const isMutationTest = (file: string): boolean => /(^|\/)test\/mutants[^/]*\.long\.ts$/.test(file);

/** The files of each part of `npm run test:long`, which sets `DSYS_PART` from its flags. */
const PARTS: Record<string, (file: string) => boolean> = {
  extended: (file) => !file.endsWith('.long.ts'),
  upgrades: (file) => UPGRADES.test(file),
  mutants: isMutationTest,
  soak: (file) => file.endsWith('.long.ts') && !isMutationTest(file),
  all: () => true,
};

export function isSlow(tier: Tier): tier is SlowTier {
  return tier === 'extended' || tier === 'long';
}

/**
 * Returns the tiers that a command asks for: with `--project`, by setting `DSYS_SCALE`, or by the suffixes of the files
 * that it names. The default is the short tier, because all tiers together take hours.
 */
export function selectTiers(projects: readonly string[], filters: readonly string[], hasScale: boolean): Tier[] {
  if (projects.length > 0) {
    const named = TIERS.filter((tier) => projects.includes(tier));
    // Vitest itself resolves patterns such as `!long`, and reports unknown names.
    return named.length === projects.length ? named : [...TIERS];
  }
  if (hasScale) return ['extended', 'long'];
  if (filters.length === 0) return ['short'];

  const named = filters.map((filter) => /\.(built|extended|long)(\.ts(:\d+)?)?$/.exec(filter)?.[1] ?? 'short');
  return TIERS.filter((tier) => named.includes(tier));
}

/**
 * Returns a slow tier's files below the working directory. A share such as `3/4` selects the third extended file, the
 * seventh and so on, and none of the upgrade tests. Each workspace starts counting at another offset, so that the
 * shares are even.
 */
export function slowFiles(tier: SlowTier, part = 'all', share?: string): string[] {
  const files = filesBelow('')
    .filter((file) => (tier === 'long' ? file.endsWith('.long.ts') : hasExtendedTests(file)))
    .filter(PARTS[part]!)
    .sort();
  if (part !== 'extended' || share === undefined) return files;

  const [index = 0, count = 0] = share.split('/').map(Number);
  if (!(Number.isInteger(index) && Number.isInteger(count) && index >= 1 && index <= count)) {
    throw new RangeError(`DSYS_SHARE must be such as 3/4, got ${share}`);
  }

  const offset = createHash('sha1').update(basename(process.cwd())).digest()[0]!;
  return files.filter((file) => !UPGRADES.test(file)).filter((_, i) => (i + offset) % count === index - 1);
}

/** A file of short tests in which some have the tag `extended` runs whole in the extended tier. */
export function hasExtendedTests(file: string): boolean {
  if (!/\.(test|built)\.ts$/.test(file)) return file.endsWith('.extended.ts');
  return /\btags: .*'extended'/.test(readFileSync(file, 'utf8'));
}

function filesBelow(folder: string): string[] {
  return readdirSync(`./${folder}`, { withFileTypes: true })
    .filter(({ name }) => !name.startsWith('.') && !IGNORED_FOLDERS.includes(name))
    .flatMap((entry) => (entry.isDirectory() ? filesBelow(`${folder}${entry.name}/`) : [folder + entry.name]));
}
