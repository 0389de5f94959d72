/** Runs the programs of the latest release, bundled with the current packages. */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Bundles } from '@dsys/machine-kit';
import { type Ended, program } from '../../../scripts/check/program.ts';
import { outputMismatches, type Snippet } from '../../../scripts/check/snippets/extract.ts';
import { unpackPrograms } from './archive.ts';

/** Separates the output of programs that run in one process. */
const SEPARATOR = '=== the next program ===';

/** Examples run in a temporary directory, and look up `@dsys/cli` from there to run the `dsys` command. */
const NODE_PATH = fileURLToPath(new URL('../node_modules', import.meta.url));

const ROOT = unpackPrograms();

/** Returns the paths of the programs in a folder such as `pages`, including its subfolders. */
export const programsIn = (folder: string): string[] =>
  readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' })
    .filter((file) => /\.(?:ts|[cm]js)$/.test(file))
    .map((file) => `${folder}/${file.replaceAll('\\', '/')}`)
    .sort();

export class ReleasedPrograms {
  private readonly bundles: Bundles;

  /** `files` are the entry points. They must include the programs that others spawn. */
  constructor(files: readonly string[]) {
    this.bundles = new Bundles(ROOT, files);
  }

  run(file: string, ...args: readonly string[]): Promise<Ended> {
    const options = { cwd: this.bundles.folder, env: { NODE_PATH } };
    return program(process.execPath, [...this.bundles.argv(file), ...args], options);
  }

  /** Starts a program that does not end by itself. */
  spawn(file: string, ...args: readonly string[]): ChildProcessWithoutNullStreams {
    return spawn(process.execPath, [...this.bundles.argv(file), ...args], { cwd: this.bundles.folder });
  }

  /**
   * Runs programs of the docs in one process, which is ten times faster. Throws if a program fails.
   *
   * @returns Each place where the output differs from a `// →` comment in a program.
   */
  async runPages(files: readonly string[]): Promise<unknown[]> {
    const steps = files.map(
      (file) => `console.log('${SEPARATOR}'); await import('./${file.replace(/\.\w+$/, '.ts')}');`,
    );
    writeFileSync(join(this.bundles.folder, 'all.ts'), steps.join('\n'));

    const { status, stdout, output } = await this.run('all.ts');
    const printed = stdout.split(`${SEPARATOR}\n`).slice(1);
    if (status !== 0 || printed.length !== files.length) {
      throw new Error(`${files[printed.length - 1]} failed: ${output.slice(-2000)}`);
    }
    return files.flatMap((file, i) => outputMismatches(snippetOf(file), printed[i]!));
  }
}

function snippetOf(file: string): Snippet {
  const lines = readFileSync(join(ROOT, file), 'utf8').split('\n');
  return { file, line: 1, language: 'ts', run: true, lines: lines.map((text, i) => ({ text, line: i + 1 })) };
}
