import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { ROOT } from '../../../scripts/check/program.ts';
import { listFiles, readMembers } from '../../../scripts/check/workspace.ts';
import { hasExtendedTests, IGNORED_FOLDERS, isMutationTest } from '../../../vitest.tiers.ts';

const read = (file: string): string => readFileSync(join(ROOT, file), 'utf8');
const SETUP_MINUTES = 10;

function steps(...flags: string[]): { limit: number; name: string }[] {
  const lines = execFileSync('bash', [join(ROOT, '.ci/run'), '--list', ...flags], { encoding: 'utf8' });
  return [...lines.matchAll(/^(\d+) (.+)$/gm)].map(([, limit, name]) => ({ limit: Number(limit), name: name! }));
}

const names = (...flags: string[]): string[] => steps(...flags).map(({ name }) => name);

const files = listFiles(ROOT).filter((file) => !file.split('/').some((folder) => IGNORED_FOLDERS.includes(folder)));

/** Test files that no step runs, each with its reason. */
const EXEMPT: Record<string, string> = {};

/** Returns the test files that none of these steps runs. Steps run most files through a script of their workspace. */
function filesWithoutStep(stepNames: readonly string[]): string[] {
  const members = readMembers(ROOT);
  const soaked = stepNames.flatMap((name) => /^soak (.+)/.exec(name)?.[1]?.split(' ') ?? []);

  function isRun(file: string): boolean {
    const { name, scripts = {} } = members.find(({ folder }) => file.startsWith(`${folder}/`))?.manifest ?? {};
    const runs = (step: string, task: string) => task in scripts && stepNames.some((each) => each.startsWith(step));

    if (isMutationTest(file)) return runs('known bugs', 'test:long');
    if (file.endsWith('.long.ts')) {
      const isSoaked = 'test:long' in scripts && soaked.some((each) => name === `@dsys/${each}`);
      return isSoaked || stepNames.includes(`long ${file}`);
    }
    if (hasExtendedTests(join(ROOT, file))) return runs('extended', 'test:long');
    return runs('npm test', file.endsWith('.built.ts') ? 'test:built' : 'test');
  }
  return files.filter((file) => /\.(test|built|extended|long)\.ts$/.test(file) && !isRun(file));
}

describe.skipIf(process.platform === 'win32')('.ci/run, which needs Bash,', () => {
  test('runs the fixed steps and one choice from each rotation', () => {
    expect(names().slice(2)).toEqual([
      'npm test',
      'npm start',
      'npm run check',
      'upgrades from the latest release',
      'seeded tests',
      'twin table',
      'table of crowds',
      'old clusters',
      expect.stringMatching(/^seeds \d+\/16$/),
      expect.stringMatching(/^extended \d+\/\d+$/),
      expect.stringMatching(/^(generated mutants of|known bugs|soak|released data) /),
    ]);
  });

  test.each(['extended', 'known bugs', 'seeds'])('with --all, runs every share of "%s" once', (name) => {
    const shares = names('--all').filter((each) => each.startsWith(name));
    expect(shares.length).toBeGreaterThan(1);
    expect(shares).toEqual(shares.map((_, i) => `${name} ${i + 1}/${shares.length}`));
  });

  test('with --only, runs the named step whatever the commit', () => {
    expect(names('--only', 'extended 2/')).toHaveLength(1);
  });

  test('the workflow lets every step reach its limit', () => {
    const longest = Math.max(
      ...steps('--all')
        .filter(({ name }) => !name.startsWith('long '))
        .map(({ limit }) => limit),
    );
    const minutes = Math.ceil(
      steps()
        .slice(0, -1)
        .reduce((sum, { limit }) => sum + limit, longest) / 60,
    );
    expect(read('.github/workflows/ci.yml')).toContain(`timeout-minutes: ${minutes + SETUP_MINUTES}\n`);
  });

  test('with --all, runs every test file that has no exemption', () => {
    expect(filesWithoutStep(names('--all'))).toEqual(Object.keys(EXEMPT));
  });

  test('without the step of a long test, leaves exactly that file out', () => {
    const file = 'packages/hash/test/huge.long.ts';
    const missed = filesWithoutStep(names('--all').filter((name) => name !== `long ${file}`));
    expect(missed.filter((each) => !(each in EXEMPT))).toEqual([file]);
  });

  test('gives each step of --all to exactly one job of the nightly workflow', () => {
    const jobs = execFileSync('bash', [join(ROOT, '.ci/run'), '--jobs'], { encoding: 'utf8' })
      .trim()
      .split('\n');
    for (const name of names('--all').slice(2)) {
      expect(
        jobs.filter((job) => name.startsWith(job)),
        name,
      ).toHaveLength(1);
    }
    expect(read('.github/workflows/nightly.yml')).toMatch(/schedule:.*\.ci\/run --jobs.*\.ci\/run --only "\$JOB"/s);
  });
});

test.each(['ci', 'nightly'])('the %s workflow runs on the version of Node.js that the packages require', (name) => {
  const version = read('.nvmrc').trim();
  expect(JSON.parse(read('package.json')).engines.node).toBe(`>=${version}`);
  const used = read(`.github/workflows/${name}.yml`).match(/(?<=node-version: ).*/g);
  expect(new Set(used)).toEqual(new Set([version]));
});
