/**
 * `npm run tarballs -- FOLDER NAME …` builds packages and their `@dsys` dependencies into tarballs that install without
 * a registry entry. `add.mjs` calls it.
 *
 * pnpm and Yarn look up a tarball's `dependencies` in the registry, even if the project has them as files. These
 * tarballs therefore declare other `@dsys` packages as optional peers, which package managers take from the project and
 * never fetch.
 */
import { createHash } from 'node:crypto';
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join, resolve } from 'node:path';
import { SCOPE } from './check/dependencies.js';
import { program, ROOT } from './check/program.js';
import { type Manifest, type Member, published, readMembers, runtimeDependencies } from './check/workspace.js';
import { pack } from './pack.js';
import { withAbsoluteLinks } from './readme-links.js';

const scratch = mkdtempSync(join(tmpdir(), 'dsys-tarballs-'));
try {
  const [folder, ...names] = process.argv.slice(2);
  if (folder === undefined || names.length === 0) throw new Error('Usage: npm run tarballs -- FOLDER NAME …');
  const members = withDependencies(names);
  console.log(`• Building ${members.map(({ manifest }) => manifest.name).join(', ')} …`);
  const filters = members.map(({ manifest }) => `--filter=${manifest.name}`);
  await run(ROOT, 'turbo', 'run', 'build', ...filters, '--output-logs=errors-only', '--ui=stream');
  mkdirSync(folder, { recursive: true });
  for (const member of members) await writeTarball(member, resolve(folder));
} catch (error) {
  console.error((error as Error).message);
  process.exitCode = 1;
} finally {
  rmSync(scratch, { recursive: true, force: true });
}

function withDependencies(names: readonly string[]): Member[] {
  const all = published(readMembers(ROOT));
  const found = new Set<Member>();
  function visit(name: string): void {
    const member = all.find(({ manifest }) => manifest.name === name || manifest.name === SCOPE + name);
    if (member === undefined) throw new Error(`There is no package "${name}". See the folders in packages/.`);
    found.add(member);
    for (const other of Object.keys(runtimeDependencies(member.manifest))) if (other.startsWith(SCOPE)) visit(other);
  }
  for (const name of names) visit(name);
  return [...found];
}

async function writeTarball(member: Member, folder: string): Promise<void> {
  const original = await pack(member, scratch);
  // GNU tar, which Git for Windows includes, would take the `C:` of an absolute path for a host name.
  await run(dirname(original), 'tar', '-xzf', basename(original));
  const path = join(dirname(original), 'package');
  const read = (file: string): string => readFileSync(join(path, file), 'utf8');
  const manifest = withPeers(JSON.parse(read('package.json')) as Manifest);
  const readme = withAbsoluteLinks(read('README.md'), member);
  // Package managers cache a tarball by its name, and the version changes only with a release. The digest is also in
  // the manifest, so that `add.mjs` can check which build is installed.
  const hash = createHash('sha256').update(readFileSync(original)).update(JSON.stringify(manifest)).update(readme);
  const digest = hash.digest('hex').slice(0, 8);
  writeFileSync(join(path, 'package.json'), `${JSON.stringify({ ...manifest, dsysDigest: digest }, null, 2)}\n`);
  writeFileSync(join(path, 'README.md'), readme);
  const tarball = await pack({ ...member, path }, path);
  copyFileSync(tarball, join(folder, `dsys-${member.manifest.name.slice(SCOPE.length)}-${digest}.tgz`));
}

function withPeers(manifest: Manifest): object {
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

async function run(cwd: string, command: string, ...args: string[]): Promise<void> {
  const { status, output } = await program(command, args, { cwd });
  if (status !== 0) throw new Error(`${command} failed:\n${output.trim()}`);
}
