/**
 * Generates the vectors of the latest release, which `test/releases.ts` names, from that release's code.
 *
 *     node tests/released/make.ts [--only PART]... [--checkout DIRECTORY]
 *
 * By default, the release is checked out and installed in a temporary directory. `--checkout` uses an existing,
 * installed checkout instead.
 */
import { execFileSync } from 'node:child_process';
import {
  copyFileSync,
  existsSync,
  mkdtempDisposableSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { type BuildOptions, build } from 'esbuild';
import { extract, extractExamples } from '../../scripts/check/snippets/extract.ts';
import { archiveData, writeArchive, writeCompressed } from './test/archive.ts';
import { listNames } from './test/documented-names.ts';
import {
  BUNDLE_FILE,
  dataFolderOf,
  LATEST,
  LATEST_COMMIT,
  NAMES_FILE,
  PROGRAMS_FILE,
  UNPACKED,
} from './test/releases.ts';

const PARTS = { data: writeData, bundle: writeBundle, programs: writePrograms, names: writeNames };

const EXAMPLE = /^examples\/(?!test\/).+\.(?:ts|mjs)$/;
/** The user docs. The pages for contributors are in `docs/`, `scripts/` and `tests/`. */
const PAGE = /^(?:README\.md|(?:packages|apps|examples)\/.+(?<!CHANGELOG|\/api)\.md)$/;
const SOURCE = /^packages\/[^/]+\/src\/.+\.ts$/;

const BUNDLING: BuildOptions = {
  bundle: true,
  platform: 'node',
  format: 'esm',
  conditions: ['@dsys/source'],
  logLevel: 'warning',
};

const tests = join(import.meta.dirname, 'test');
const { values } = parseArgs({ options: { only: { type: 'string', multiple: true }, checkout: { type: 'string' } } });
const parts = (values.only ?? Object.keys(PARTS)) as (keyof typeof PARTS)[];
for (const part of parts) {
  if (!Object.hasOwn(PARTS, part))
    throw new Error(`--only must be one of ${Object.keys(PARTS).join(', ')}; got ${part}.`);
}
if (parts.includes('data') && existsSync(dataFolderOf(LATEST))) {
  throw new Error(`The data of ${LATEST} is frozen. Select other parts with --only.`);
}

const tree = values.checkout === undefined ? mkdtempSync(join(tmpdir(), 'release-')) : resolve(values.checkout);
if (values.checkout !== undefined) {
  if (
    !git('rev-parse', 'HEAD').startsWith(LATEST_COMMIT) ||
    git('status', '--porcelain', '--untracked-files=no') !== ''
  ) {
    throw new Error(`${tree} is not an unmodified checkout of ${LATEST_COMMIT}.`);
  }
  for (const part of parts) await PARTS[part]();
} else {
  run('git', ['worktree', 'add', '--force', '--detach', tree, LATEST_COMMIT], tests);
  try {
    run('npm', ['run', 'check', '--', '--list'], tree); // Listing the checks installs the dependencies.
    for (const part of parts) await PARTS[part]();
  } finally {
    run('git', ['worktree', 'remove', '--force', tree], tests);
  }
}

async function writeData(): Promise<void> {
  // The writers find the release's `dsys` and examples by relative paths, so their copies must be as deep as `test/`.
  using scratch = mkdtempDisposableSync(join(tree, 'tests/released/scratch-'));
  for (const file of readdirSync(tests).filter((name) => name.endsWith('.ts'))) {
    copyFileSync(join(tests, file), join(scratch.path, file));
  }
  const outfile = join(scratch.path, 'writer.mjs');
  await build({ ...BUNDLING, entryPoints: [join(scratch.path, 'write-data.ts')], outfile });

  using folder = mkdtempDisposableSync(join(tmpdir(), 'release-data-'));
  run(process.execPath, [outfile, folder.path], tree);
  await archiveData(LATEST, folder.path);
}

async function writeBundle(): Promise<void> {
  const stdin = { contents: readFileSync(join(tests, 'api.ts')), resolveDir: join(tree, 'tests/released') };
  const { outputFiles } = await build({ ...BUNDLING, stdin, minify: true, write: false });
  await writeCompressed(BUNDLE_FILE, outputFiles[0]!.contents);
}

async function writePrograms(): Promise<void> {
  const files = git('ls-files').split('\n');
  const read = (file: string): Buffer => readFileSync(join(tree, file));
  const programs = new Map(files.filter((file) => EXAMPLE.test(file)).map((file) => [file, read(file)]));

  const snippets = [
    ...files.filter((file) => PAGE.test(file)).flatMap((file) => extract(file, `${read(file)}`).snippets),
    ...files.filter((file) => SOURCE.test(file)).flatMap((file) => extractExamples(file, `${read(file)}`).snippets),
  ];
  for (const { file, line, language, lines, run: isRunnable } of snippets) {
    if (!isRunnable && language !== 'ts') continue;
    const name = `${file.replace(/\.\w+$/, '').replaceAll('/', '-')}-${line}.${language}`;
    programs.set(
      `${isRunnable ? 'pages' : 'compiled'}/${name}`,
      Buffer.from(lines.map(({ text }) => `${text}\n`).join('')),
    );
  }

  await writeArchive(PROGRAMS_FILE, programs);
  rmSync(UNPACKED, { recursive: true, force: true });
}

function writeNames(): Promise<void> {
  const shown = [...listNames(tree)].filter(([, isShown]) => isShown).map(([name]) => `${name}\n`);
  return writeCompressed(NAMES_FILE, Buffer.from(shown.sort().join('')));
}

function git(...args: readonly string[]): string {
  return execFileSync('git', args, { cwd: tree, encoding: 'utf8' }).trim();
}

function run(program: string, args: readonly string[], cwd: string): void {
  execFileSync(program, args, { cwd, stdio: 'inherit' });
}
