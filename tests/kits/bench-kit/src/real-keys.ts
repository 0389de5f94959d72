/** Compares operations on the kinds of keys that services have, with npm peers and with another checkout. */
import { execFileSync } from 'node:child_process';
import type { Bench } from './bench.ts';
import { entryPoints, OURS } from './checkouts.ts';
import { compileFunction } from './compile.ts';
import { KEY_KINDS, type KeyKindName, mixedStrings } from './key-kinds.ts';
import { type Figure, measure } from './measure.ts';
import { rounded } from './numbers.ts';

/** Calls are source text over `it` and `key`, so that each contender's loop is compiled separately. */
interface Calls {
  /** The measured call, such as `it.has(key)`. */
  readonly call: string;
  /** A call that runs first on half of the keys, such as `it.add(key)`. */
  readonly before?: string;
}

export interface KeyedOperation<Library> extends Calls {
  /** Creates `it` from the package's exports, once per checkout. */
  readonly create: (library: Library) => unknown;
  /** The npm packages by name. They get only strings. */
  readonly peers?: Readonly<Record<string, Calls & { readonly create: () => unknown }>>;
  /** Default: all kinds except `512 characters`. */
  readonly kinds?: readonly KeyKindName[];
}

type Side = Calls & { readonly name: string; readonly it: unknown };

interface Row {
  readonly cells: Record<string, unknown>;
  /** The rate of the fastest side other than ours, or 0 if there is none. */
  readonly bestOtherPerSecond: number;
}

const ALL_KINDS = Object.keys(KEY_KINDS) as KeyKindName[];
const DEFAULT_KINDS = ALL_KINDS.filter((kind) => kind !== '512 characters');
/** Tells a child process which kind of key to measure. */
const KIND_VARIABLE = 'DSYS_BENCH_KIND';
/** V8 deoptimizes `bloomfilter` in some processes, which halves its rate. A row shows the other sides' best process. */
const PROCESSES_PER_KIND = 3;

/**
 * Measures the operations of `packages/FOLDER` by processor time, after they have seen every representation of a
 * string, as in a service. It then measures each kind of key alone, in new processes, which favours the peers.
 * `--only` selects rows by titles such as `mixed: lookup, UUIDs` and `alone: lookup, UUIDs`.
 */
export async function compareOnRealKeys<Library>(
  bench: Bench,
  folder: string,
  operations: Readonly<Record<string, KeyedOperation<Library>>>,
): Promise<void> {
  const checkouts = entryPoints(folder);

  const selected = (mode: string, kind: KeyKindName) =>
    Object.entries(operations).filter(
      ([name, { kinds = DEFAULT_KINDS }]) => kinds.includes(kind) && !bench.skips(`${mode}: ${name}, ${kind}`),
    );

  async function rowsOf(mode: 'mixed' | 'alone', kind: KeyKindName): Promise<Row[]> {
    const rows: Row[] = [];
    let inputs: unknown[] | undefined;
    for (const [name, operation] of selected(mode, kind)) {
      inputs ??= Array.from({ length: bench.isQuick ? 1_000 : 20_000 }, (_, i) => KEY_KINDS[kind].input(i));
      const sides: Side[] = [];
      for (const [checkout, url] of checkouts) {
        sides.push({ ...operation, name: checkout, it: operation.create(await import(url)) });
      }

      if (typeof inputs[0] === 'string') {
        for (const [peer, calls] of Object.entries(operation.peers ?? {})) {
          sides.push({ ...calls, name: peer, it: calls.create() });
        }
      }

      if (mode === 'mixed') for (const { it, call } of sides) loopOf('input', call)(it, mixedStrings());
      const row = await compare(sides, kind, inputs, bench.isQuick);
      rows.push({ ...row, cells: { operation: name, keys: kind, ...row.cells } });
    }
    return rows;
  }

  const childKind = process.env[KIND_VARIABLE] as KeyKindName | undefined;
  if (childKind !== undefined) {
    console.log(JSON.stringify(await rowsOf('alone', childKind)));
    process.exit(0);
  }

  const mixed: Row[] = [];
  for (const kind of ALL_KINDS) mixed.push(...(await rowsOf('mixed', kind)));
  if (mixed.length > 0) bench.table('mixed: a process that has seen all kinds of strings', mixed.map(cellsOf));

  const kinds = ALL_KINDS.filter((kind) => selected('alone', kind).length > 0);
  const alone = bench.isQuick ? kinds.slice(0, 1).flatMap(rowsOfChild) : kinds.flatMap(rowsOfBestProcesses);
  if (alone.length > 0) bench.table('alone: a process per kind of key', alone.map(cellsOf));
}

const cellsOf = ({ cells }: Row): Row['cells'] => cells;

/** Takes each row from the process in which the other sides were fastest. */
function rowsOfBestProcesses(kind: KeyKindName): Row[] {
  const runs = Array.from({ length: PROCESSES_PER_KIND }, () => rowsOfChild(kind));
  return runs.reduce((best, rows) =>
    best.map((row, i) => (rows[i]!.bestOtherPerSecond > row.bestOtherPerSecond ? rows[i]! : row)),
  );
}

/** Runs this program again for one kind of key. `--json` suppresses its heading. */
function rowsOfChild(kind: KeyKindName): Row[] {
  const args = [...process.execArgv, ...process.argv.slice(1), '--json'];
  const env = { ...process.env, [KIND_VARIABLE]: kind };
  return JSON.parse(execFileSync(process.execPath, args, { env, encoding: 'utf8' })) as Row[];
}

async function compare(sides: Side[], kind: KeyKindName, inputs: unknown[], isQuick: boolean): Promise<Row> {
  const { key } = KEY_KINDS[kind];
  // Irregular, so that the processor cannot predict which keys are present.
  const half = inputs.filter((_, i) => Math.imul(i * i, 0x9e3779b1) < 0);
  const contenders = sides.map(({ name, it, call, before }) => {
    if (before !== undefined) loopOf(key, before)(it, half);
    const loop = loopOf(key, call);
    return { name, run: () => loop(it, inputs) };
  });
  const { figures } = await measure({
    title: kind,
    unit: 'keys',
    operations: inputs.length,
    clock: 'cpu',
    contenders,
    baseline: OURS,
    ...(isQuick ? { warmup: 0, rounds: 1 } : { warmup: 4, rounds: 9, minRoundSeconds: 0.015 }),
  });

  const { perSecond, slowest, fastest } = figures[0]!;
  const others = figures.slice(1);
  const cells = {
    'millions/s': `${rounded(perSecond / 1e6)} (${rounded(slowest / 1e6)} to ${rounded(fastest / 1e6)})`,
    ...Object.fromEntries(others.map((figure) => [`÷ ${figure.name}`, speedupOver(figure)])),
  };
  return { cells, bestOtherPerSecond: Math.max(0, ...others.map((figure) => figure.perSecond)) };
}

/** Formats our rate as a multiple of another side's, whose ratios are relative to ours. */
function speedupOver({ ratio, ratioRange }: Figure): string {
  const [least, most] = ratioRange!;
  return `${rounded(1 / ratio!)} x (${rounded(1 / most)} to ${rounded(1 / least)})`;
}

/** The loop branches on the result, as a caller does. Otherwise V8 may compile `has` without a branch, which looks faster. */
const loopOf = (key: string, call: string): ((it: unknown, inputs: readonly unknown[]) => unknown) =>
  compileFunction(
    ['it', 'inputs'],
    `let last;
    for (let i = 0; i < inputs.length; i++) { const input = inputs[i], key = ${key}; if (${call}) last = input; }
    return last;`,
  );
