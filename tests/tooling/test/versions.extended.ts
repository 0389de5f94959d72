/** Runs `changeset version` on a copy of the real manifests. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { program, ROOT } from '../../../scripts/check/program.ts';
import { published, readMembers } from '../../../scripts/check/workspace.ts';
import { folder } from './fixture.ts';

test('a minor change of one package raises all packages, including a new one, to the next minor version', async () => {
  const members = readMembers(ROOT);
  const root = folder({
    ...Object.fromEntries(members.map((member) => [`${member.folder}/package.json`, member.manifest])),
    'packages/novel/package.json': { name: '@dsys/novel', version: '0.0.0' },
    'package.json': { name: 'dsys', private: true },
    'pnpm-workspace.yaml': readFileSync(join(ROOT, 'pnpm-workspace.yaml'), 'utf8'),
    '.changeset/config.json': readFileSync(join(ROOT, '.changeset/config.json'), 'utf8'),
    '.changeset/changelog.cjs': readFileSync(join(ROOT, '.changeset/changelog.cjs'), 'utf8'),
    // Changesets gives a major version to every package that has the changed one as a peer dependency.
    '.changeset/change.md': "---\n'@dsys/hash': minor\n'@dsys/core': minor\n---\n\nA change.\n\n- A detail.\n",
  });
  const ended = await program('changeset', ['version'], { cwd: root });
  expect(ended.status, ended.output).toBe(0);

  const [major, minor] = members.find(({ folder }) => folder === 'packages/core')!.manifest.version!.split('.');
  const versions = published(readMembers(root)).map(({ manifest }) => manifest.version);
  expect([...new Set(versions)]).toEqual([`${major}.${Number(minor) + 1}.0`]);

  // Core also depends on packages that got a new version, which its changelog must not list.
  expect(readFileSync(join(root, 'packages/core/CHANGELOG.md'), 'utf8')).toBe(
    `# @dsys/core\n\n## ${versions[0]}\n\n### Minor Changes\n\n- A change.\n\n  - A detail.\n`,
  );
});
