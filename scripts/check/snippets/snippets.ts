/**
 * Compiles every program in a README, guide or TSDoc example in strict mode, and runs it against the built packages. An
 * example is run only if it states its output. Each program is written below `.snippets/`, with links to all packages.
 */
import { mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { Check, Finding } from '../check.ts';
import { inParallel, program } from '../program.ts';
import { published, readMembers, readRepository, runtimeDependencies } from '../workspace.ts';
import { extract, extractExamples, outputMismatches, type Snippet } from './extract.ts';

export const snippets: Check = {
  name: 'snippets',
  holds: 'Programs in READMEs, guides and TSDoc examples compile, and print the stated output.',
  needsBuild: true,
  async run(root, note) {
    const found = collect(root);
    note(`${found.snippets.length} programs in ${found.pages} pages`);
    const folder = ownFolder(join(root, '.snippets'));
    prepare(root, folder, found.snippets);

    const compileErrors = await compile(folder, found.snippets);
    const broken = new Set(compileErrors.map((finding) => finding.at));
    const runnable = found.snippets.filter(
      (s) => s.run && !s.lines.some(({ line }) => broken.has(`${s.file}:${line}`)),
    );
    const ran = await inParallel(2, runnable, (snippet) => execute(folder, snippet));
    const failed = [...compileErrors, ...ran.flat()];
    if (failed.length === 0) rmSync(folder, { recursive: true, force: true });
    return [...found.misused, ...programless(root, found.snippets), ...failed];
  },
};

const KEPT_MS = 10 * 60_000;

/** Creates a folder for this run, and deletes old folders that failed runs kept for debugging. */
function ownFolder(parent: string): string {
  mkdirSync(parent, { recursive: true });
  for (const name of readdirSync(parent)) {
    const path = join(parent, name);
    if (Date.now() - statSync(path).mtimeMs > KEPT_MS) rmSync(path, { recursive: true, force: true });
  }
  return mkdtempSync(join(parent, 'run-'));
}

/**
 * Returns whether a file is a README, or a guide in `docs/` or `apps/docs/`. Generated pages are excluded because git
 * ignores them.
 */
function isPage(file: string): boolean {
  return (
    basename(file) === 'README.md' || (/^(?:docs|apps\/docs)\/.+\.md$/.test(file) && basename(file) !== 'CHANGELOG.md')
  );
}

function collect(root: string): { snippets: Snippet[]; misused: Finding[]; pages: number } {
  const repository = readRepository(root);
  const pages = repository.files.filter(isPage);
  const sources = repository.files.filter((file) => /^packages\/[^/]+\/src\/.+\.ts$/.test(file));
  const extracted = [
    ...pages.map((file) => extract(file, repository.text(file))),
    ...sources.map((file) => extractExamples(file, repository.text(file))),
  ];
  const todo = 'write ```ts fragment: reason, or ```ts compiled: reason, or make it a program';
  const misused = extracted
    .flatMap((e) => e.misuses)
    .map(({ file, line, what }) => ({ at: `${file}:${line}`, what, todo }));
  return { snippets: extracted.flatMap((e) => e.snippets), misused, pages: pages.length };
}

/** Reports each library whose README has no runnable example. */
function programless(root: string, all: readonly Snippet[]): Finding[] {
  const todo = 'show in ten to twenty lines what a user does with it';
  return published(readMembers(root))
    .filter((member) => member.kind === 'library')
    .map((member) => `${member.folder}/README.md`)
    .filter((file) => !all.some((snippet) => snippet.run && snippet.file === file))
    .map((at) => ({ at, what: 'shows no program', todo }));
}

/** Returns a file name that identifies the snippet's source, such as `packages-hashring-README-12.ts`. */
function nameOf({ file, line, language }: Snippet): string {
  return `${file.replace(/\.md$/, '').replaceAll('/', '-')}-${line}.${language}`;
}

/**
 * Writes the snippets and their configuration, and creates a `node_modules` folder that links to every library and
 * runtime dependency.
 */
function prepare(root: string, folder: string, all: readonly Snippet[]): void {
  mkdirSync(join(folder, 'out'));
  const links = new Map<string, string>();
  const members = readMembers(root);
  for (const { manifest, path } of members) {
    for (const name of Object.keys(runtimeDependencies(manifest))) links.set(name, join(path, 'node_modules', name));
  }

  for (const { manifest, path, kind } of members) if (kind === 'library') links.set(manifest.name, path);
  for (const [name, target] of links) {
    const link = join(folder, 'node_modules', name);
    mkdirSync(dirname(link), { recursive: true });
    // On Windows, other kinds of link need a privilege. Other systems ignore the type.
    symlinkSync(target, link, 'junction');
  }

  for (const snippet of all) {
    const text = `${snippet.lines.map((line) => line.text).join('\n')}\n`;
    // `export {}` makes each program a module with a separate scope.
    if (snippet.language === 'ts') {
      writeFileSync(join(folder, nameOf(snippet)), `${text}export {};\n`);
    } else {
      writeFileSync(join(folder, 'out', nameOf(snippet)), text);
    }
  }

  writeFileSync(join(folder, 'package.json'), JSON.stringify({ private: true, type: 'module' }));
  writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify({ compilerOptions: SETTINGS, include: ['*.ts'] }));
}

/** Strict consumer settings, except that snippets may have unused names. */
const SETTINGS = {
  target: 'es2025',
  lib: ['es2025', 'dom', 'dom.iterable'],
  types: ['node'],
  module: 'nodenext',
  strict: true,
  exactOptionalPropertyTypes: true,
  noUncheckedIndexedAccess: true,
  skipLibCheck: true,
  rootDir: '.',
  outDir: 'out',
};

async function compile(folder: string, all: readonly Snippet[]): Promise<Finding[]> {
  const byName = new Map(all.map((snippet) => [nameOf(snippet), snippet]));
  if (!all.some((snippet) => snippet.language === 'ts')) return [];

  const ended = await program('tsc', ['-p', folder, '--pretty', 'false'], { cwd: folder });
  const findings: Finding[] = [];
  for (const line of ended.output.split('\n')) {
    const match = /^(.+?)\((\d+),\d+\): error (TS\d+): (.*)$/.exec(line);
    const snippet = match && byName.get(basename(match[1]!));
    if (!match || !snippet) continue;
    const place = snippet.lines[Number(match[2]) - 1]?.line ?? snippet.line;
    const todo = 'make the snippet compile as a reader would paste it, imports included';
    findings.push({ at: `${snippet.file}:${place}`, what: `${match[3]}: ${match[4]}`, todo });
  }

  if (ended.status !== 0 && findings.length === 0) {
    findings.push({
      at: '.snippets',
      what: ended.output.trim(),
      todo: `run \`npx tsc -p .snippets/${basename(folder)}\``,
    });
  }

  return findings;
}

async function execute(folder: string, snippet: Snippet): Promise<Finding[]> {
  const name = nameOf(snippet).replace(/\.ts$/, '.js');
  const at = `${snippet.file}:${snippet.line}`;
  const ended = await program('node', [join('out', name)], { cwd: folder, timeoutMs: 60_000 });
  if (ended.status === 124) {
    return [
      {
        at,
        what: 'does not end by itself within 60 s',
        todo: 'close what it opens, or mark it ```ts compiled: reason',
      },
    ];
  }

  if (ended.status !== 0) {
    const again = `\`node ${join('.snippets', basename(folder), 'out', name)}\``;
    const what = `throws:\n      ${errorOf(ended.stderr)}`;
    return [{ at, what, todo: `correct the snippet or the package; ${again} runs it again` }];
  }
  return outputMismatches(snippet, ended.stdout);
}

function errorOf(stderr: string): string {
  const lines = stderr.trim().split('\n');
  const start = lines.findIndex((line) => /^\w*(?:Error|Exception|Violation)\b/.test(line.trim()));
  return lines.slice(Math.max(start, 0)).slice(0, 6).join('\n      ');
}
