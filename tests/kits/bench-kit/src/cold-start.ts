/**
 * Measures what a serverless function pays at a cold start: the import and the first calls, in a new process. Every
 * side is imported by name from a `node_modules` folder, because resolving the first package has a cost of its own.
 */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Bench } from './bench.ts';
import { packageFolders } from './checkouts.ts';
import { findPackage, install } from './install.ts';
import { ratioSpread, spread } from './numbers.ts';

export interface ColdStart {
  /** The first calls, as source text over `library`, which holds the package's exports. */
  readonly calls: string;
  /** npm packages, and their first calls. `setting` distinguishes two uses of one package. */
  readonly peers: readonly { readonly name: string; readonly setting?: string; readonly calls: string }[];
  /** `import.meta.url` of the program, from which the peers are looked up. */
  readonly from: string;
}

const TITLE = 'cold start: processor time of the import and the first calls';
const ROUNDS = 21;

/** The time runs until the process exits, so that it includes the compiler's threads. It excludes Node.js's own start. */
const programOf = (specifier: string, calls: string): string => `
  const before = process.cpuUsage();
  const library = await import(${JSON.stringify(specifier)});
  ${calls};
  process.on('exit', () => {
    const { user, system } = process.cpuUsage(before);
    console.log((user + system) / 1000);
  });`;

/** Compares `packages/FOLDER` with its peers, and with `--baseline CHECKOUT`. The sides take turns. */
export function compareColdStart(bench: Bench, folder: string, { calls, peers, from }: ColdStart): void {
  if (bench.skips(TITLE)) return;

  const scratch = mkdtempSync(join(tmpdir(), 'dsys-cold-start-'));
  const sideOf = (name: string, source: string, program: string) => {
    const project = mkdtempSync(join(scratch, 'project-'));
    const file = join(project, 'main.mjs');
    install(project, source);
    writeFileSync(file, program);
    return { name, file, ms: [] as number[] };
  };

  try {
    const sides = [
      ...packageFolders(folder).map(([name, path]) => sideOf(name, path, programOf(`@dsys/${folder}`, calls))),
      ...peers.map(({ name, setting, calls }) =>
        sideOf(setting ? `${name}, ${setting}` : name, findPackage(name, from), programOf(name, calls)),
      ),
    ];
    for (let round = 0; round < (bench.isQuick ? 1 : ROUNDS); round++) {
      // An empty environment keeps loaders in NODE_OPTIONS out of the process.
      for (const { file, ms } of sides) ms.push(Number(execFileSync(process.execPath, [file], { env: {} })));
    }

    const ours = sides[0]!.ms;
    bench.table(
      TITLE,
      sides.map(({ name, ms }) => ({
        name,
        ms: spread(ms),
        ...(ms !== ours && { 'ours ÷ this': ratioSpread(ours, ms) }),
      })),
    );
  } finally {
    rmSync(scratch, { recursive: true });
  }
}
