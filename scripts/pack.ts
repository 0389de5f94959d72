/** Creates publishable tarballs with `pnpm pack`. Unlike `npm pack`, it rewrites `workspace:` and `catalog:` ranges. */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { output, program } from './check/program.ts';
import type { Manifest, Member } from './check/workspace.ts';

/**
 * Packs a built package into a new folder below `folder`, and returns the tarball's path. Throws with pnpm's output on
 * failure.
 */
export async function pack(member: Member, folder: string): Promise<string> {
  const destination = join(folder, member.folder.replace('/', '-'));
  mkdirSync(destination, { recursive: true });
  const ended = await program('pnpm', ['pack', '--pack-destination', destination], { cwd: member.path });
  const tarball = readdirSync(destination).find((name) => name.endsWith('.tgz'));
  if (ended.status !== 0 || tarball === undefined) {
    throw new Error(`pnpm pack failed for ${member.manifest.name}:\n${ended.output.trim()}`);
  }
  return join(destination, tarball);
}

/** The files that differ between a package's folder and its distributed tarball. */
export interface PackageFiles {
  readonly manifest: Manifest;
  readonly readme: string;
}

/** Like {@link pack}, with edited files. `edit` also gets the path of the unedited tarball. The checkout is unchanged. */
export async function packEdited(
  member: Member,
  folder: string,
  edit: (files: PackageFiles, original: string) => PackageFiles,
): Promise<string> {
  const original = await pack(member, folder);
  // GNU tar, which Git for Windows includes, would take the `C:` of an absolute path for a host name.
  await output(dirname(original), 'tar', '-xzf', basename(original));

  const path = join(dirname(original), 'package');
  const read = (file: string): string => readFileSync(join(path, file), 'utf8');
  const { manifest, readme } = edit(
    { manifest: JSON.parse(read('package.json')), readme: read('README.md') },
    original,
  );
  writeFileSync(join(path, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`);
  writeFileSync(join(path, 'README.md'), readme);
  return pack({ ...member, path }, path);
}
