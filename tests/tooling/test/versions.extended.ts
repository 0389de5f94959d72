/** Runs `changeset version` on a copy of the real manifests. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { program, ROOT } from '../../../scripts/check/program.js';
import { published, readMembers } from '../../../scripts/check/workspace.js';
import { folder } from './fixture.js';

test('a minor change of one package raises all packages, including a new one, to the next minor version', async () => {
  const members = readMembers(ROOT);
  const config = JSON.parse(readFileSync(join(ROOT, '.changeset/config.json'), 'utf8')) as object;
  const root = folder({
    ...Object.fromEntries(members.map((member) => [`${member.folder}/package.json`, member.manifest])),
    'packages/novel/package.json': { name: '@dsys/novel', version: '0.0.0' },
    'package.json': { name: 'dsys', private: true },
    'pnpm-workspace.yaml': readFileSync(join(ROOT, 'pnpm-workspace.yaml'), 'utf8'),
    '.changeset/config.json': { ...config, changelog: false },
    // Changesets gives a major version to every package that has the changed one as a peer dependency.
    '.changeset/change.md': "---\n'@dsys/hash': minor\n'@dsys/core': minor\n---\n\nA change.\n",
  });
  const ended = await program('changeset', ['version'], { cwd: root });
  expect(ended.status, ended.output).toBe(0);

  const [major, minor] = members.find(({ folder }) => folder === 'packages/core')!.manifest.version!.split('.');
  const versions = published(readMembers(root)).map(({ manifest }) => manifest.version);
  expect([...new Set(versions)]).toEqual([`${major}.${Number(minor) + 1}.0`]);
});
