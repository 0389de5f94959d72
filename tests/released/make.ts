/**
 * Regenerates the vectors of one release from that release's code. Other releases' vectors are not touched.
 *
 *     npx tsx tests/released/make.ts RELEASE [--only PART]... [--checkout DIRECTORY]
 *
 * By default, the release is checked out and installed in a temporary directory. `--checkout` uses an existing,
 * installed checkout instead. Data that has its own commit is written only with `--only data`.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, posix, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { gzipSync } from 'node:zlib';
import { type BuildOptions, type BuildResult, build } from 'esbuild';
import ts from 'typescript';
import { extract } from '../../scripts/check/snippets/extract.js';
import {
  archiveBundle,
  archiveData,
  archivePrograms,
  type BundleName,
  frozenPrograms,
  UNPACKED,
  unpackPrograms,
} from './test/archive.js';
import { listExports } from './test/list-exports.js';
import {
  COMMITS,
  type Commits,
  EXPORTS_FILE,
  frozenExports,
  RELEASES,
  type Release,
  VECTORS,
} from './test/releases.js';

type Part = BundleName | 'data' | 'programs' | 'exports';

interface Recipe {
  readonly parts: readonly Part[];
  /** The entry point of the `node` bundle: a program of the release, or a module in `test/`. */
  readonly node: { readonly program: string } | { readonly module: string };
  /** The program in `test/` that writes the data directories, followed by the local modules that it imports. */
  readonly dataWriter: readonly [string, ...string[]];
  /** Whether to also store the snippets that are only type-checked. */
  readonly compiledSnippets: boolean;
}

const DATA_WRITER_OF_0_8: Recipe['dataWriter'] = [
  'write-data-0.8.0.ts',
  'sqlite-writer.ts',
  'sqlite-example.ts',
  'writer-steps.ts',
  'data-writer.ts',
  'clusters-0.8.0.ts',
  'clusters-0.1.0.ts',
  'clusters-0.0.0-beta.ts',
  'service-api-0.1.0.ts',
];

const RECIPES: Readonly<Record<Release, Recipe>> = {
  '0.0.0-alpha': {
    parts: ['node', 'data', 'programs', 'exports'],
    node: { program: 'examples/lin-kv/main.ts' },
    dataWriter: ['write-data-0.0.0-alpha.ts', 'vectors/.programs/0.0.0-alpha/examples/http-kv/store.ts'],
    compiledSnippets: false,
  },
  '0.0.0-beta': {
    parts: ['node', 'clients', 'data', 'programs', 'exports'],
    node: { module: 'node-api.ts' },
    dataWriter: [
      'write-data-0.0.0-beta.ts',
      'clusters-0.0.0-beta.ts',
      'vectors/.programs/0.0.0-beta/examples/http-kv/store.ts',
    ],
    compiledSnippets: true,
  },
  '0.1.0': {
    parts: ['node', 'pbft', 'data', 'programs', 'exports'],
    node: { module: 'service-api-0.1.0.ts' },
    dataWriter: [
      'write-data-0.1.0.ts',
      'clusters-0.1.0.ts',
      'clusters-0.0.0-beta.ts',
      'service-api-0.1.0.ts',
      'vectors/.programs/0.1.0/examples/http-kv/store.ts',
    ],
    compiledSnippets: true,
  },
  '0.4.0': {
    parts: ['node', 'data', 'programs', 'exports'],
    node: { module: 'service-api-0.4.0.ts' },
    dataWriter: [
      'write-data-0.4.0.ts',
      'data-writer.ts',
      'clusters-0.4.0.ts',
      'sketches-0.4.0.ts',
      'clusters-0.1.0.ts',
      'clusters-0.0.0-beta.ts',
      'service-api-0.1.0.ts',
    ],
    compiledSnippets: true,
  },
  '0.5.0': {
    parts: ['node', 'data', 'programs', 'exports'],
    node: { module: 'service-api-0.5.0.ts' },
    dataWriter: [
      'write-data-0.5.0.ts',
      'writer-steps.ts',
      'data-writer.ts',
      'clusters-0.5.0.ts',
      'clusters-0.4.0.ts',
      'clusters-0.1.0.ts',
      'clusters-0.0.0-beta.ts',
      'service-api-0.1.0.ts',
    ],
    compiledSnippets: true,
  },
  '0.6.0': {
    parts: ['node', 'data', 'programs', 'exports'],
    node: { module: 'service-api-0.6.0.ts' },
    dataWriter: [
      'write-data-0.6.0.ts',
      'writer-steps.ts',
      'data-writer.ts',
      'clusters-0.6.0.ts',
      'clusters-0.5.0.ts',
      'clusters-0.4.0.ts',
      'clusters-0.1.0.ts',
      'clusters-0.0.0-beta.ts',
      'service-api-0.1.0.ts',
    ],
    compiledSnippets: true,
  },
  '0.7.0': {
    parts: ['node', 'data', 'programs', 'exports'],
    node: { module: 'service-api-0.7.0.ts' },
    dataWriter: [
      'write-data-0.7.0.ts',
      'sqlite-writer.ts',
      'sqlite-example.ts',
      'write-data-0.6.0.ts',
      'writer-steps.ts',
      'data-writer.ts',
      'clusters-0.6.0.ts',
      'clusters-0.5.0.ts',
      'clusters-0.4.0.ts',
      'clusters-0.1.0.ts',
      'clusters-0.0.0-beta.ts',
      'service-api-0.1.0.ts',
    ],
    compiledSnippets: true,
  },
  '0.8.0': {
    parts: ['node', 'data', 'programs', 'exports'],
    node: { module: 'service-api-0.7.0.ts' },
    dataWriter: DATA_WRITER_OF_0_8,
    compiledSnippets: true,
  },
  '0.9.0': {
    parts: ['node', 'data', 'programs', 'exports'],
    node: { module: 'service-api-0.7.0.ts' },
    dataWriter: DATA_WRITER_OF_0_8,
    compiledSnippets: true,
  },
  '0.10.0': {
    parts: ['node', 'data', 'programs', 'exports'],
    node: { module: 'service-api-0.7.0.ts' },
    dataWriter: ['write-data-0.10.0.ts', 'safety-mark-writer.ts', ...DATA_WRITER_OF_0_8],
    compiledSnippets: true,
  },
  '0.11.0': {
    parts: ['node', 'data', 'programs', 'exports'],
    node: { module: 'service-api-0.7.0.ts' },
    dataWriter: ['write-data-0.10.0.ts', 'safety-mark-writer.ts', ...DATA_WRITER_OF_0_8],
    compiledSnippets: true,
  },
  '0.11.10': {
    parts: ['node', 'data'],
    node: { module: 'api.ts' },
    dataWriter: [
      'write-data.ts',
      'write-levels.ts',
      'cluster-writer.ts',
      'standard-clusters.ts',
      'api.ts',
      'clusters-0.4.0.ts',
      'clusters-0.5.0.ts',
      'write-data-0.10.0.ts',
      'safety-mark-writer.ts',
      ...DATA_WRITER_OF_0_8,
    ],
    compiledSnippets: true,
  },
};

const here = dirname(fileURLToPath(import.meta.url));
const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: { only: { type: 'string', multiple: true }, checkout: { type: 'string' } },
});
const release = positionals[0] as Release;
if (!Object.hasOwn(RECIPES, release))
  throw new Error(`The release must be one of ${Object.keys(RECIPES).join(', ')}; got ${release}.`);
const recipe = RECIPES[release];
const { commit: releaseCommit, dataCommit = releaseCommit }: Commits = COMMITS[release];
const commitOf = (part: Part): string => (part === 'data' ? dataCommit : releaseCommit);
/** Releases whose programs and exports are not stored a second time. */
const earlierReleases = RELEASES.slice(0, RELEASES.indexOf(release));
const vectors = VECTORS[release];
const parts = (values.only ?? recipe.parts.filter((part) => commitOf(part) === releaseCommit)) as readonly Part[];
for (const part of parts)
  if (!recipe.parts.includes(part)) throw new Error(`--only must be one of ${recipe.parts.join(', ')}; got ${part}.`);
const commit = commitOf(parts[0]!);
if (parts.some((part) => commitOf(part) !== commit))
  throw new Error(`The data of ${release} comes from another commit, ${dataCommit}. Run --only data separately.`);

const tree = values.checkout === undefined ? mkdtempSync(join(tmpdir(), 'release-')) : resolve(values.checkout);
if (values.checkout !== undefined) {
  if (!git('rev-parse', 'HEAD').startsWith(commit) || git('status', '--porcelain', '--untracked-files=no') !== '')
    throw new Error(`${tree} is not an unmodified checkout of ${commit}.`);
  await writeParts();
} else {
  run('git', ['worktree', 'add', '--force', '--detach', tree, commit], here);
  try {
    // Listing the checks installs the dependencies, which only the parts that run the release's code need.
    if (parts.some((part) => part !== 'programs' && part !== 'exports'))
      run('npm', ['run', 'check', '--', '--list'], tree);
    await writeParts();
  } finally {
    run('git', ['worktree', 'remove', '--force', tree], here);
  }
}

async function writeParts(): Promise<void> {
  mkdirSync(vectors, { recursive: true });
  const writers = {
    node: writeNode,
    clients: () => writeBundle('clients', entryOf('client-api.ts')),
    pbft: () => writeBundle('pbft', entryOf('pbft-api.ts')),
    data: writeData,
    programs: writePrograms,
    exports: writeExports,
  };
  for (const part of parts) await writers[part]();
}

/** Bundles the recipe's entry point with the release's packages. */
function writeNode(): Promise<void> {
  const { node } = recipe;
  return writeBundle('node', 'program' in node ? { entryPoints: [join(tree, node.program)] } : entryOf(node.module));
}

async function writeBundle(name: BundleName, entry: BuildOptions): Promise<void> {
  const { outputFiles } = await bundle({ ...entry, minify: true, write: false });
  await archiveBundle(release, name, outputFiles![0]!.contents);
}

/** The examples depend on every protocol package, so a module's imports resolve to the release from there. */
function entryOf(module: string): BuildOptions {
  return { stdin: { contents: readFileSync(join(here, 'test', module)), resolveDir: join(tree, 'examples') } };
}

async function writeData(): Promise<void> {
  const { dataWriter } = recipe;
  // The oldest writers import a frozen example.
  unpackPrograms(release);
  // A writer finds the release's `dsys` command by a relative path, so its copy must be at the same depth as `test/`.
  mkdirSync(join(tree, 'tests/released'), { recursive: true });
  const scratch = mkdtempSync(join(tree, 'tests/released/scratch-'));
  const folder = mkdtempSync(join(tmpdir(), 'release-data-'));
  try {
    for (const file of dataWriter) cpSync(join(here, 'test', file), join(scratch, file));
    const outfile = join(scratch, 'writer.mjs');
    const entryPoints = [join(scratch, dataWriter[0])];
    await bundle({ entryPoints, outfile, nodePaths: [join(tree, 'examples/node_modules')] });
    const { signal } = spawnSync(process.execPath, [outfile, folder], { stdio: 'inherit' });
    if (signal !== 'SIGKILL') throw new Error(`${dataWriter[0]} exited before it had written all data.`);
    rmSync(join(vectors, 'data'), { recursive: true, force: true });
    await archiveData(release, folder);
  } finally {
    for (const each of [scratch, folder]) rmSync(each, { recursive: true, force: true });
  }
}

/** Replaces the release's programs in the archive, except for those in `usage/`, which are written by hand. */
async function writePrograms(): Promise<void> {
  const files = git('ls-files').split('\n');
  const example = /^examples\/(?!test\/)(?:.+\.ts|services\/deployment\/.+\.mjs)$/;
  const programs = new Map([
    ...newExamples(files.filter((name) => example.test(name) && !name.endsWith('.config.ts'))),
    ...newSnippets(files.filter((name) => /(?:^|\/)README\.md$|^apps\/docs\/guide\/.+\.md$/.test(name))),
  ]);

  const kept = [...frozenPrograms()].filter(
    ([path]) => !path.startsWith(`${release}/`) || path.startsWith(`${release}/usage/`),
  );
  const added = [...programs].map(([path, contents]) => [`${release}/${path}`, contents] as const);
  await archivePrograms(new Map([...kept, ...added]));
  rmSync(join(UNPACKED, release), { recursive: true, force: true });
}

/** Returns the example files that are new or changed, and every file that they import. */
function newExamples(files: readonly string[]): Map<string, Buffer> {
  const frozen = frozenPrograms();
  const read = (file: string): Buffer => readFileSync(join(tree, file));
  const isFrozen = (file: string): boolean =>
    earlierReleases.some((earlier) => frozen.get(`${earlier}/${file}`)?.equals(read(file)));
  const needed = new Set(files.filter((file) => !isFrozen(file)));
  // Iterating over a Set also visits the elements that the loop adds.
  for (const file of needed) {
    for (const { fileName } of ts.preProcessFile(`${read(file)}`).importedFiles)
      if (fileName.startsWith('.')) needed.add(posix.join(posix.dirname(file), fileName.replace(/\.js$/, '.ts')));
  }
  return new Map([...needed].map((file) => [file, read(file)]));
}

/** Extracts the new programs of Markdown pages. Duplicates are found by content, because names include a line number. */
function newSnippets(pages: readonly string[]): Map<string, Buffer> {
  const frozen = new Set(
    [...frozenPrograms()]
      .filter(([path]) => earlierReleases.some((earlier) => path.startsWith(`${earlier}/pages/`)))
      .map(([, contents]) => `${contents}`),
  );
  const snippets = new Map<string, Buffer>();
  for (const page of pages) {
    for (const { run, line, language, lines } of extract(page, readFileSync(join(tree, page), 'utf8')).snippets) {
      const text = `${lines.map((each) => each.text).join('\n')}\n`;
      if (frozen.has(text) || !(run || (recipe.compiledSnippets && language === 'ts'))) continue;
      const name = `${page.replace(/\.md$/, '').replaceAll('/', '-')}-${line}.${language}`;
      snippets.set(`${run ? 'pages' : 'compiled'}/${name}`, Buffer.from(text));
    }
  }
  return snippets;
}

/** Lists the names that no earlier release has. */
function writeExports(): void {
  const frozen = new Set(earlierReleases.flatMap(frozenExports));
  const added = listExports(tree).filter((name) => !frozen.has(name));
  writeFileSync(join(vectors, EXPORTS_FILE), gzipSync(`${added.join('\n')}\n`, { level: 9 }));
}

function bundle(options: BuildOptions): Promise<BuildResult> {
  return build({
    bundle: true,
    platform: 'node',
    format: 'esm',
    conditions: ['@dsys/source'],
    logLevel: 'warning',
    ...options,
  });
}

function git(...args: readonly string[]): string {
  return execFileSync('git', args, { cwd: tree, encoding: 'utf8' }).trim();
}

function run(program: string, args: readonly string[], cwd: string): void {
  execFileSync(program, args, { cwd, stdio: 'inherit' });
}
