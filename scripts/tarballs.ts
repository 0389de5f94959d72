/**
 * `npm run tarballs -- FOLDER NAME …` builds packages and their `@dsys` dependencies into tarballs that install without
 * a registry entry. `add.mjs` calls it.
 *
 * pnpm and Yarn look up a tarball's `dependencies` in the registry, even if the project has them as files. These
 * tarballs therefore declare other `@dsys` packages as optional peers, which package managers take from the project and
 * never fetch.
 */
import { createHash } from 'node:crypto';
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { SCOPE } from './check/dependencies.ts';
import { output, ROOT } from './check/program.ts';
import {
  type Manifest,
  type Member,
  memberNamed,
  published,
  readMembers,
  runtimeDependencies,
  withDependencies,
} from './check/workspace.ts';
import { packEdited } from './pack.ts';
import { linkedToRepository } from './release/repository-links.ts';
import { readSettings } from './release/settings.ts';

const scratch = mkdtempSync(join(tmpdir(), 'dsys-tarballs-'));
try {
  const [folder, ...names] = process.argv.slice(2);
  if (folder === undefined || names.length === 0) throw new Error('Usage: npm run tarballs -- FOLDER NAME …');

  const all = published(readMembers(ROOT));
  const members = withDependencies(
    names.map((name) => memberNamed(name, all)),
    all,
  );
  console.log(`• Building ${members.map(({ manifest }) => manifest.name).join(', ')} …`);

  const filters = members.map(({ manifest }) => `--filter=${manifest.name}`);
  await output(ROOT, 'turbo', 'run', 'build', ...filters, '--output-logs=errors-only', '--ui=stream');
  mkdirSync(folder, { recursive: true });
  for (const member of members) await writeTarball(member, resolve(folder));
} catch (error) {
  console.error((error as Error).message);
  process.exitCode = 1;
} finally {
  rmSync(scratch, { recursive: true, force: true });
}

async function writeTarball(member: Member, folder: string): Promise<void> {
  let digest = '';
  const tarball = await packEdited(member, scratch, (files, original) => {
    const linked = linkedToRepository(files, member.folder, readSettings(ROOT).repository);
    const edited = { ...linked, manifest: withPeers(linked.manifest) };
    // Package managers cache a tarball by its name, and the version changes only with a release. The digest is also in
    // the manifest, so that `add.mjs` can check which build is installed.
    digest = createHash('sha256')
      .update(readFileSync(original))
      .update(JSON.stringify(edited))
      .digest('hex')
      .slice(0, 8);
    return { ...edited, manifest: { ...edited.manifest, dsysDigest: digest } };
  });
  copyFileSync(tarball, join(folder, `dsys-${member.manifest.name.slice(SCOPE.length)}-${digest}.tgz`));
}

function withPeers(manifest: Manifest): Manifest {
  const dependencies = Object.entries(manifest.dependencies ?? {});
  const ours = Object.entries(runtimeDependencies(manifest)).filter(([name]) => name.startsWith(SCOPE));
  const optional = Object.fromEntries(ours.map(([name]) => [name, { optional: true }]));
  return {
    ...manifest,
    dependencies: Object.fromEntries(dependencies.filter(([name]) => !name.startsWith(SCOPE))),
    peerDependencies: { ...manifest.peerDependencies, ...Object.fromEntries(ours) },
    peerDependenciesMeta: { ...manifest.peerDependenciesMeta, ...optional },
  };
}
