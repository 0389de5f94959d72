/** Runs the unmodified programs of a release, bundled with the current packages. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { Bundles } from '@dsys/machine-kit';
import { type Ended, program } from '../../../scripts/check/program.js';
import { outputMismatches, type Snippet } from '../../../scripts/check/snippets/extract.js';

/** Separates the output of programs that run in one process. */
const SEPARATOR = '=== the next program ===';

/**
 * Appends warnings to a file. Reading stderr is not enough, because examples may discard the output of their child
 * processes. The children load this module too, since they inherit `execArgv`.
 */
const RECORD_WARNINGS = `
import { appendFileSync } from 'node:fs';
const { warn } = console;
console.warn = (...args) => {
  appendFileSync(process.env.RELEASED_WARNINGS, args.join(' ') + '\\n');
  warn(...args);
};`;

/** Examples run in a temporary directory, and look up `@dsys/cli` from there to run the `dsys` command. */
const NODE_PATH = fileURLToPath(new URL('../node_modules', import.meta.url));

/** Results that a release got wrong: a line's ending in a frozen page, and what it would say today. */
const CORRECTIONS: Readonly<Record<string, readonly [wrong: string, right: string]>> = {
  // A quorum store with R = W = 2 is not linearizable, so it is not C in the sense of CAP.
  'pages/apps-docs-guide-cap-42.ts': ['numberWith(2, 2)).cap); // → CP', 'numberWith(2, 2)).cap); // → P'],
};

export interface Run extends Ended {
  /** The "unknown option" warnings of the program and its child processes. */
  readonly unknownOptions: readonly string[];
}

export interface PagesRun extends Pick<Run, 'unknownOptions'> {
  /** Each place where the output differs from a `// →` comment in the program. */
  readonly mismatches: readonly unknown[];
}

/** Returns the paths of a release's README and guide programs, relative to `root`. */
export const pagesIn = (root: string): string[] => readdirSync(join(root, 'pages')).map((page) => `pages/${page}`);

export class ReleasedPrograms {
  private readonly root: string;
  private readonly bundles: Bundles;
  private readonly recorder: string;
  private runs = 0;

  /** `files` are the entry points, relative to `root`. They must include the programs that others spawn. */
  constructor(root: string, files: readonly string[]) {
    this.root = root;
    this.bundles = new Bundles(root, [...new Set(files)]);
    this.recorder = join(this.bundles.folder, 'record-warnings.mjs');
    writeFileSync(this.recorder, RECORD_WARNINGS);
  }

  async run(file: string, ...args: readonly string[]): Promise<Run> {
    const cwd = this.bundles.folder;
    const warnings = join(cwd, `warnings-${this.runs++}.txt`);
    writeFileSync(warnings, '');
    const argv = ['--import', pathToFileURL(this.recorder).href, ...this.bundles.argv(file), ...args];
    const ended = await program(process.execPath, argv, { cwd, env: { NODE_PATH, RELEASED_WARNINGS: warnings } });
    const lines = readFileSync(warnings, 'utf8').split('\n');
    return { ...ended, unknownOptions: lines.filter((line) => /unknown option/i.test(line)) };
  }

  /** Runs README and guide programs in one process, which is ten times faster. Throws if a program fails. */
  async runPages(files: readonly string[]): Promise<PagesRun> {
    const imports = files.map((file) => `await import('./${file.replace(/\.\w+$/, '.ts')}');`);
    const source = imports.map((line) => `console.log('${SEPARATOR}'); ${line}`).join('\n');
    writeFileSync(join(this.bundles.folder, 'all.ts'), source);
    const { status, stdout, output, unknownOptions } = await this.run('all.ts');
    const printed = stdout.split(`${SEPARATOR}\n`).slice(1);
    if (status !== 0 || printed.length !== files.length)
      throw new Error(`${files[printed.length - 1]} failed: ${output.slice(-2000)}`);
    return {
      unknownOptions,
      mismatches: files.flatMap((file, i) => outputMismatches(this.snippet(file), printed[i]!)),
    };
  }

  private snippet(file: string): Snippet {
    const [wrong, right] = CORRECTIONS[file] ?? ['', ''];
    const text = readFileSync(join(this.root, file), 'utf8').replace(wrong, right);
    const lines = text.split('\n').map((line, index) => ({ text: line, line: index + 1 }));
    return { file, line: 1, language: 'ts', run: true, lines };
  }
}
