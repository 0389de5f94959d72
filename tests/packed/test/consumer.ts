/** Empty projects outside the checkout, into which tarballs are installed as a user would install packages. */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Ended, inParallel, program, ROOT } from '../../../scripts/check/program.ts';
import type { Member } from '../../../scripts/check/workspace.ts';
import { pack } from '../../../scripts/pack.ts';

export interface Project {
  readonly folder: string;
  /** Runs a project file with the given Node.js binary, without this repository's environment. */
  run(node: string, ...args: string[]): Promise<Ended>;
}

/** A project's dependencies: @dsys packages by name, and others with versions. */
export interface Wanted {
  readonly ours: readonly string[];
  readonly others?: Readonly<Record<string, string>>;
}

/** Packs packages below `folder`, and returns the path of each tarball by its package's name. */
export async function packAll(members: readonly Member[], folder: string): Promise<Map<string, string>> {
  const paths = await inParallel(2, members, (member) => pack(member, join(folder, 'tarballs')));
  return new Map(members.map(({ manifest }, i) => [manifest.name, paths[i]!]));
}

/**
 * Creates one project per entry and installs them together. Hoisting is disabled, so undeclared dependencies cannot be
 * resolved. Our packages always come from `tarballs`, and others from pnpm's store or the registry.
 */
export async function install<Name extends string>(
  folder: string,
  wanted: Readonly<Record<Name, Wanted>>,
  tarballs: ReadonlyMap<string, string>,
): Promise<Readonly<Record<Name, Project>>> {
  rmSync(folder, { recursive: true, force: true });
  const projects = {} as Record<Name, Project>;
  for (const [name, { ours, others }] of Object.entries<Wanted>(wanted)) {
    const own = join(folder, name);
    mkdirSync(own, { recursive: true });
    const dependencies = { ...others, ...Object.fromEntries(ours.map((each) => [each, `file:${tarballs.get(each)}`])) };
    writeFileSync(join(own, 'package.json'), JSON.stringify({ private: true, type: 'module', dependencies }));
    projects[name as Name] = {
      folder: own,
      run: (node, ...args) => program(node, args, { cwd: own, env: { NODE_OPTIONS: '' } }),
    };
  }
  writeFileSync(join(folder, 'package.json'), JSON.stringify({ private: true }));
  const overrides = [...tarballs].map(([name, tarball]) => `  '${name}': 'file:${tarball}'\n`);
  const settings = "packages: ['*']\npmOnFail: ignore\nhoist: false\n";
  writeFileSync(join(folder, 'pnpm-workspace.yaml'), `${settings}overrides:\n${overrides.join('')}`);
  const args = [
    'install',
    '--prefer-offline',
    '--ignore-scripts',
    '--no-frozen-lockfile',
    '--store-dir',
    await store(),
  ];
  const ended = await program('pnpm', args, { cwd: folder });
  if (ended.status !== 0)
    throw new Error(`could not install ${Object.keys(wanted).join(', ')}:\n${ended.output.trim()}`);
  return projects;
}

/** The store of the checkout already has every third-party package, so that little or nothing is fetched. */
async function store(): Promise<string> {
  return (await program('pnpm', ['store', 'path'], { cwd: ROOT })).stdout.trim();
}
