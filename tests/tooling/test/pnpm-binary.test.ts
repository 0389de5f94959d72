/** Compares the paths at which the scripts expect pnpm's binary with those that the pinned pnpm uses on each platform. */
import { existsSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { beforeEach, expect, test } from 'vitest';
import { output, ROOT } from '../../../scripts/check/program.ts';
import { pnpmBinaries, pnpmHome } from '../../../scripts/spawn.mjs';

const modules = join(pnpmHome(ROOT).folder, 'node_modules');

beforeEach(({ skip }) => skip(!existsSync(modules), 'needs the pnpm that `npm test` installs into .tools'));

test.each([
  ['darwin', 'arm64'],
  ['darwin', 'x64'],
  ['linux', 'arm64'],
  ['linux', 'x64'],
  ['win32', 'arm64'],
  ['win32', 'x64'],
])("on %s-%s, the scripts look for the binaries that pnpm's install script would use", async (platform, arch) => {
  const script = `
    Object.defineProperties(process, { platform: { value: '${platform}' }, arch: { value: '${arch}' } });
    import(process.argv[1]).then(({ getBinCandidates }) => console.log(JSON.stringify(getBinCandidates())));`;
  const table = pathToFileURL(join(modules, 'pnpm/native-binary.mjs')).href;
  const candidates = JSON.parse(await output(ROOT, process.execPath, '-e', script, table));
  const { optionalDependencies } = JSON.parse(readFileSync(join(modules, 'pnpm/package.json'), 'utf8'));

  const binaries = pnpmBinaries(ROOT, platform, arch);

  expect(binaries.toSorted()).toEqual(candidates.map((path) => join(modules, path)).sort());
  for (const path of binaries) expect(Object.keys(optionalDependencies)).toContain(`@pnpm/${basename(dirname(path))}`);
});
