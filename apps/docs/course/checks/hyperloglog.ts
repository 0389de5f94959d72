/** Checks that a sketch of 16 registers depends only on the set of visitors, however they are repeated or merged. */
import { xxh32 } from '@dsys/hash';
import type { Picture } from '../model.ts';
import { type Check, fail, isList, reject, type Solution, show } from '../worker/solution.ts';
import { range } from './range.ts';

type Registers = readonly number[];

const SIZE = 16;
const EMPTY: Registers = new Array(SIZE).fill(0);
const VISITORS = range(200);
const MERGES = 20;

const isSketch = (value: unknown): boolean =>
  isList(value) && value.length === SIZE && [...value].every(Number.isFinite);
const areEqual = (a: Registers, b: Registers): boolean => a.every((rank, i) => rank === b[i]);

/** The last bit is always set, so that the reader needs no special case for a hash without a 1. */
function hashOf(visitor: number): { index: number; bits: string } {
  const hash = xxh32(`visitor ${visitor}`);
  return { index: hash >>> 28, bits: ((hash & 0xffff) | 1).toString(2).padStart(16, '0') };
}

function add(solution: Solution, before: Registers, visitor: number): Registers {
  const registers = [...before];
  const { index, bits } = hashOf(visitor);
  solution.call('add', [registers, index, bits]);
  if (!isSketch(registers))
    fail(
      `add must leave ${SIZE} numbers in the registers. There are ${registers.length}, and register ${index} is ${show(registers[index])}.`,
    );
  return registers;
}

const sketchOf = (solution: Solution, visitors: readonly number[]): Registers =>
  visitors.reduce((registers, visitor) => add(solution, registers, visitor), EMPTY);

/** Draws sketches by name, and outlines the differences between the last two. */
function compare(sketches: Record<string, Registers>): Picture {
  const [a, b] = Object.values(sketches).slice(-2);
  const rows = Object.entries(sketches).map(([label, registers]) => ({
    label,
    cells: registers.map((text, i) => ({
      text,
      colour: text > 0 ? 0 : undefined,
      isMarked: (registers === a || registers === b) && a![i] !== b![i],
    })),
  }));
  return { type: 'cells', columns: SIZE, rows, caption: 'Registers 0 to 15. Differences are outlined.' };
}

function checkDuplicates(solution: Solution, visitors: readonly number[]): void {
  const before = sketchOf(solution, visitors);
  for (const visitor of visitors) {
    const after = add(solution, before, visitor);
    if (areEqual(before, after)) continue;

    const changed = before.findIndex((rank, i) => rank !== after[i]);
    reject({
      text: `A duplicate counted. One of ${visitors.length} visitors came back, and register ${changed} went from ${before[changed]} to ${after[changed]}. That changes the estimate, although there is no new visitor.`,
      picture: compare({ 'Before the second visit': before, 'After it': after }),
    });
  }
}

function checkAdd(solution: Solution): string {
  checkDuplicates(solution, VISITORS.slice(0, 20));
  checkDuplicates(solution, VISITORS);

  let registers = EMPTY;
  for (const visitor of VISITORS) {
    const { index, bits } = hashOf(visitor);
    const rank = bits.indexOf('1') + 1;
    const expected = registers.with(index, Math.max(registers[index]!, rank));
    const actual = add(solution, registers, visitor);
    if (!areEqual(actual, expected)) {
      reject({
        text: `A visitor was miscounted. The bits ${bits} have rank ${rank}, and belong to register ${index}, which held ${registers[index]}. It should now hold ${expected[index]}, and yours holds ${actual[index]}.`,
        picture: compare({ Yours: actual, Expected: expected }),
      });
    }
    registers = actual;
  }
  return `${VISITORS.length} visitors left the right ranks, and no second visit changed a register.`;
}

function checkMerge(solution: Solution): string {
  for (const trial of range(MERGES)) {
    const visitors = VISITORS.slice(8 * trial, 8 * trial + 30);
    const a = sketchOf(solution, visitors.slice(0, 20));
    const b = sketchOf(solution, visitors.slice(10));
    const union = sketchOf(solution, visitors);
    const merged = [...solution.result<Registers>('merge', [[...a], [...b]], `an array of ${SIZE} numbers`, isSketch)];
    if (areEqual(merged, union)) continue;

    const problem = merged.some((rank, i) => rank > union[i]!)
      ? 'The merge counts too many'
      : 'The merge lost visitors';
    reject({
      text: `${problem}. Servers A and B saw 20 visitors each, and 10 of those visited both. The result must equal the sketch of a single server that saw all 30.`,
      picture: compare({ 'Server A': a, 'Server B': b, 'Your merge': merged, 'A single server': union }),
    });
  }
  return `${MERGES} merges of overlapping sets each equal the sketch of their union.`;
}

export const hyperloglog: Check = { Adding: checkAdd, Merging: checkMerge };
