/**
 * Installs each published package from its tarball into an empty project. Packages are discovered automatically: entry
 * points come from the manifest, and test programs from the README.
 */
import { existsSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CURL, describeWith, HERE } from '@dsys/machine-kit';
import { build, transform } from 'esbuild';
import ts from 'typescript';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { callsOf, Shell } from '../../../examples/test/page.ts';
import { importsOf } from '../../../scripts/check/conventions/imports.ts';
import { NODE_ENTRIES, NODE_LIBRARIES, SCOPE } from '../../../scripts/check/dependencies.ts';
import { ROOT } from '../../../scripts/check/program.ts';
import { extract } from '../../../scripts/check/snippets/extract.ts';
import { codeExports, type Member, published, readMembers } from '../../../scripts/check/workspace.ts';
import { install, type Project, packAll } from './consumer.ts';
import { PBFT_QUICK_START, pbftQuickStart } from './pbft-quick-start.ts';
import { BROWSER, bundleEntry, importAll, requireAll } from './programs.ts';
import { SIM_IN_VITEST, simInVitest } from './sim-in-vitest.ts';

const COUNTER_PAGE = new URL('./counter-over-http.md', import.meta.url);
const RAFT_TEXT = readFileSync(join(ROOT, 'packages/raft/README.md'), 'utf8');
const RAFT_INSTALLS = /(?:add\.mjs|npm install) (@dsys.+)$/m.exec(RAFT_TEXT)![1]!.split(' ');
const members = published(readMembers(ROOT));
const { path: folder, remove } = mkdtempDisposableSync(join(tmpdir(), 'dsys-packed-'));
const own = (member: Member): string => member.manifest.name.slice(SCOPE.length);
let projects: Readonly<Record<string, Project>>;

beforeAll(async () => {
  const tarballs = await packAll(members, folder);
  const wanted = members.map((member) => {
    const asked = readmePrograms(member).flatMap((program) => program.packages);
    return [own(member), { ours: [...new Set([member.manifest.name, ...asked])] }] as const;
  });
  const quickStarts = {
    'raft-quick-start': { ours: RAFT_INSTALLS },
    'paxos-quick-start': { ours: ['@dsys/paxos'] },
    'pbft-quick-start': PBFT_QUICK_START,
    'sim-quick-start': SIM_IN_VITEST,
  };
  projects = await install(join(folder, 'projects'), { ...Object.fromEntries(wanted), ...quickStarts }, tarballs);
});

afterAll(remove);

test('published packages are found', () => {
  expect(members.length).toBeGreaterThan(0);
});

for (const member of members) {
  describe(member.manifest.name, () => {
    const { name } = member.manifest;
    const specifiers = codeExports(member.manifest).map(([subpath]) => name + subpath.slice(1));
    const programs = readmePrograms(member);
    let project: Project;
    beforeAll(() => {
      project = projects[own(member)]!;
    });

    async function exportsOf(file: string, code: string, flags: string[] = []): Promise<unknown> {
      writeFileSync(join(project.folder, file), code);
      const ended = await project.run(HERE.path, ...flags, file);
      if (ended.status !== 0) throw new Error(ended.output);
      return JSON.parse(ended.stdout);
    }

    const importedExports = (): Promise<Record<string, Record<string, string>>> =>
      exportsOf('import.mjs', importAll(specifiers)) as Promise<Record<string, Record<string, string>>>;

    test('has the same exports through import and require', async () => {
      const imported = await importedExports();
      expect(Object.keys(imported)).toEqual(specifiers);
      for (const [specifier, names] of Object.entries(imported)) {
        expect(Object.keys(names), `${specifier} exports something`).not.toEqual([]);
        expect(Object.values(names), specifier).not.toContain('undefined');
      }
      expect(await exportsOf('require.cjs', requireAll(specifiers))).toEqual(imported);
    });

    for (const program of programs) {
      test(`runs the README program at line ${program.line}`, async () => {
        const file = `readme-${program.line}.${program.language === 'cjs' ? 'cjs' : 'mjs'}`;
        writeFileSync(join(project.folder, file), await withoutTypes(program));
        const ended = await project.run(HERE.path, file);
        expect(ended.status, ended.output).toBe(0);
      });
    }

    for (const [command, path] of Object.entries(commands(member))) {
      test(`has a command ${command} that prints help`, async () => {
        const ended = await project.run(HERE.path, join('node_modules', name, path), '--help');
        expect(ended.status, ended.output).toBe(0);
        expect(ended.stdout).toContain(command);
      });
    }

    const forBrowsers = member.kind === 'library' ? specifiers.filter((specifier) => !isForNode(specifier)) : [];
    if (forBrowsers.length === 0) return;
    test('each entry point can be bundled for a browser and runs without Node.js APIs', async () => {
      const entryPoints = forBrowsers.map((specifier, i) => {
        const entry = join(project.folder, `browser-${i}.mjs`);
        writeFileSync(entry, bundleEntry(specifier));
        return entry;
      });
      const outdir = join(project.folder, 'bundles');
      await build({
        entryPoints,
        outdir,
        bundle: true,
        platform: 'browser',
        format: 'iife',
        target: 'es2022',
        logLevel: 'silent',
      });
      writeFileSync(join(project.folder, 'browser.mjs'), BROWSER);
      const ended = await project.run(
        HERE.path,
        'browser.mjs',
        ...forBrowsers.map((_, i) => join(outdir, `browser-${i}.js`)),
      );
      expect(ended.status, ended.output).toBe(0);
      // A separate browser build may omit the exports that need Node.js.
      const hasBrowserBuild = codeExports(member.manifest).some(([, conditions]) => 'browser' in conditions);
      const flags = hasBrowserBuild ? ['--conditions=browser'] : [];
      const expected = await exportsOf('import.mjs', importAll(forBrowsers), flags);
      expect(JSON.parse(ended.stdout)).toEqual(Object.values(expected as object));
    });
  });
}

counterOverHttp();
pbftQuickStart(() => projects['pbft-quick-start']!);
simInVitest(() => projects['sim-quick-start']!);

/** Starts one program several times from a shell: a first start, a restart, an emptied disk and a new node. */
function counterOverHttp(): void {
  for (const protocol of ['raft', 'paxos'])
    describeWith([CURL], `a counter over HTTP, on ${protocol}`, () => {
      let shell: Shell;
      beforeAll(async () => {
        const project = projects[`${protocol}-quick-start`]!;
        shell = await Shell.open(project.folder);
        const program = /^```ts.*\n([\s\S]*?)^```/m.exec(readFileSync(COUNTER_PAGE, 'utf8'))![1]!;
        const { code } = await transform(program.replace('@dsys/raft', `@dsys/${protocol}`), { loader: 'ts' });
        writeFileSync(join(project.folder, 'node.mjs'), shell.withPorts(code));
      });
      afterAll(() => shell.close());

      test.each(callsOf(COUNTER_PAGE))('$line', async ({ line, printed }) => {
        const { found, expected } = await shell.run({ line: line.replace('node.mts', 'node.mjs'), printed });
        expect(found).toBe(expected);
      });
    });
}

interface ReadmeProgram {
  readonly line: number;
  readonly language: 'ts' | 'mjs' | 'cjs';
  readonly text: string;
  /** Our packages that a reader would install for it. */
  readonly packages: readonly string[];
}

function readmePrograms(member: Member): ReadmeProgram[] {
  const readme = join(member.path, 'README.md');
  if (!existsSync(readme)) return [];
  const { snippets } = extract('README.md', readFileSync(readme, 'utf8'));
  return snippets
    .filter((snippet) => snippet.run)
    .map(({ line, language, lines }) => {
      const text = lines.map((one) => one.text).join('\n');
      const source = ts.createSourceFile('readme.ts', text, ts.ScriptTarget.Latest, true);
      const names = importsOf(source).map(({ specifier }) => specifier.split('/').slice(0, 2).join('/'));
      return { line, language, text, packages: names.filter((name) => name.startsWith(SCOPE)) };
    });
}

async function withoutTypes({ text, language }: ReadmeProgram): Promise<string> {
  if (language !== 'ts') return text;
  return (await transform(text, { loader: 'ts', format: 'esm', target: 'node26' })).code;
}

function commands({ manifest }: Member): Record<string, string> {
  if (typeof manifest.bin === 'string') return { [manifest.name.split('/').at(-1)!]: manifest.bin };
  return manifest.bin ?? {};
}

/** Entry points that need Node by their nature, and test kits, which run where tests run. */
function isForNode(specifier: string): boolean {
  const [, library, first] = specifier.split('/');
  if (NODE_LIBRARIES.includes(library!)) return true;
  return first !== undefined && (NODE_ENTRIES.includes(first) || first === 'testing');
}
