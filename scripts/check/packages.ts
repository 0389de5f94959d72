/** Checks the contents of the tarballs, and that every module resolver finds their code and types. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, posix } from 'node:path';
import { publint } from 'publint';
import { formatMessage } from 'publint/utils';
import { pack } from '../pack.ts';
import type { Check, Finding } from './check.ts';
import { inParallel, program } from './program.ts';
import { type Manifest, type Member, published, readMembers } from './workspace.ts';

export const packages: Check = {
  name: 'packages',
  holds: 'Each tarball holds what it should and nothing else, and publint and attw find no fault in it.',
  needsBuild: true,
  async run(root, note) {
    const folder = mkdtempSync(join(tmpdir(), 'dsys-pack-'));
    try {
      const members = published(readMembers(root));
      const lists = await inParallel(2, members, async (member) => {
        note(member.manifest.name);
        return inspect(member, folder);
      });
      return lists.flat();
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  },
};

async function inspect(member: Member, folder: string): Promise<Finding[]> {
  const at = `${member.folder}/package.json`;
  let tarball: string;
  try {
    tarball = await pack(member, folder);
  } catch (error) {
    return [{ at, what: (error as Error).message, todo: 'run `pnpm pack` in that folder' }];
  }

  const listing = await program('tar', ['-tzf', tarball], { cwd: folder });
  const files = listing.stdout
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => line.replace(/^package\//, ''));
  await program('tar', ['-xzf', tarball], { cwd: join(tarball, '..') });

  const read = (file: string): string => readFileSync(join(tarball, '../package', file), 'utf8');
  return [
    ...contents(at, files),
    ...sourcesShipOnce(at, files, read),
    ...workspaceOnlyFields(at, JSON.parse(read('package.json')) as Manifest),
    ...(await publintFindings(at, tarball)),
    ...(await attwFindings(at, tarball)),
  ];
}

/** Sources are included for the source maps. Tests, benchmarks, caches and settings are not. */
export function contents(at: string, files: readonly string[]): Finding[] {
  const findings: Finding[] = [];
  for (const needed of ['package.json', 'README.md', 'LICENSE']) {
    if (!files.includes(needed)) {
      findings.push({ at, what: `the tarball has no ${needed}`, todo: 'add it to the package' });
    }
  }

  for (const file of files) {
    if (!/^(?:package\.json|README\.md|LICENSE|CHANGELOG\.md|(?:dist|src)\/.+)$/.test(file)) {
      findings.push({ at, what: `the tarball holds ${file}`, todo: 'leave it out: "files" should be ["dist", "src"]' });
    } else if (/(?:^|\/)(?:test|bench|vectors)\/|\.(?:test|built|extended|long|tsbuildinfo)\b/.test(file)) {
      findings.push({ at, what: `the tarball holds ${file}`, todo: 'move it out of src' });
    }
    const map = /^dist\/.+\.(?:js|d\.ts)$/.test(file) ? `${file}.map` : undefined;
    if (map !== undefined && !files.includes(map)) {
      findings.push({ at, what: `${file} has no map`, todo: 'keep sourcemap and declarationMap on' });
    }
  }

  if (!files.some((file) => file.startsWith('dist/'))) {
    findings.push({ at, what: 'the tarball has no dist', todo: 'build first' });
  }

  if (!files.some((file) => file.startsWith('src/'))) {
    findings.push({ at, what: 'the tarball has no src', todo: 'add "src" to "files"' });
  }
  return findings;
}

interface SourceMap {
  readonly sources?: readonly string[];
  readonly sourcesContent?: readonly (string | null)[];
}

/**
 * Checks that source maps point to the files in `src` and do not embed them. Stack traces use the maps of the code, and
 * an editor's "go to definition" uses those of the declarations.
 */
export function sourcesShipOnce(at: string, files: readonly string[], read: (file: string) => string): Finding[] {
  const findings: Finding[] = [];
  for (const file of files.filter((name) => name.endsWith('.map'))) {
    const { sources = [], sourcesContent = [] } = JSON.parse(read(file)) as SourceMap;
    if (sourcesContent.some(Boolean)) {
      findings.push({ at, what: `${file} embeds its sources`, todo: "set esbuild's sourcesContent to false" });
    }
    for (const source of sources.map((path) => posix.join(posix.dirname(file), path))) {
      // A source outside the package belongs to a private workspace that was bundled into it.
      if (files.includes(source) || source.startsWith('../')) continue;
      const what = `${file} points to ${source}, which is not in the tarball`;
      findings.push({ at, what, todo: 'delete dist and build again' });
    }
  }
  return findings;
}

/** Finds workspace-only dependency ranges and export conditions in a packed manifest. */
export function workspaceOnlyFields(at: string, manifest: Manifest): Finding[] {
  const findings: Finding[] = [];
  for (const field of ['dependencies', 'peerDependencies', 'optionalDependencies', 'devDependencies'] as const) {
    for (const [name, range] of Object.entries(manifest[field] ?? {})) {
      if (!/^(?:workspace|catalog|link|file):/.test(range)) continue;
      findings.push({
        at,
        what: `the published ${field} say ${name}: ${range}`,
        todo: 'pack with pnpm, never with npm',
      });
    }
  }
  return findings;
}

async function publintFindings(at: string, tarball: string): Promise<Finding[]> {
  const { messages, pkg } = await publint({ pack: { tarball: toArrayBuffer(readFileSync(tarball)) }, strict: true });
  return messages.map((message) => ({
    at,
    what: formatMessage(message, pkg, { color: false }) ?? message.code,
    todo: `publint calls this ${message.code}: its rules page explains it`,
  }));
}

function toArrayBuffer(bytes: Uint8Array): ArrayBuffer {
  return bytes.buffer.slice(bytes.byteOffset, bytes.byteOffset + bytes.byteLength) as ArrayBuffer;
}

/**
 * Runs attw ("Are the types wrong?") with the ESM-only profile, to check that the type declarations resolve and match
 * the code.
 */
async function attwFindings(at: string, tarball: string): Promise<Finding[]> {
  const args = [
    tarball,
    '--profile',
    'esm-only',
    '--format',
    'ascii',
    '--no-color',
    '--no-emoji',
    '--no-definitely-typed',
  ];

  const ended = await program('attw', args, { cwd: join(tarball, '..') });
  if (ended.status === 0) return [];

  const what = `attw: ${ended.output.trim().replaceAll('\n', '\n      ')}`;
  return [{ at, what, todo: 'make "types" and "default" of each export point at files of one build' }];
}
