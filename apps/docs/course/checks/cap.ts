/** Tries the reader's quorum sizes in the worst case for each need. Replicas are alike, so only their number matters. */
import { counted } from '../../demos/kit/format.ts';
import type { Cell, Picture } from '../model.ts';
import { type Check, isIntegerIn, reject, type Solution } from '../worker/solution.ts';
import { range } from './range.ts';

interface Quorums {
  readonly n: number;
  readonly r: number;
  readonly w: number;
}

const SIZES = [5, 3, 4, 6, 7];
/** The time until each replica has replied, nearest first. */
const LATENCIES_MS = [1, 5, 40, 80, 120, 150, 200];
const MAX_READ_MS = 10;

function quorumsOf(solution: Solution, service: string, n: number): Quorums {
  const isValid = (result: unknown): boolean => ['r', 'w'].every((name) => isIntegerIn(Object(result)[name], 1, n));
  const { r, w } = solution.result<Quorums>(service, [n], `{ r, w } with whole numbers from 1 to ${n}`, isValid);
  return { n, r, w };
}

function replicas(n: number, cellOf: (i: number) => Cell): Picture {
  const cells = range(n)
    .map(cellOf)
    .map((cell, i) => ({ ...cell, text: `n${i + 1}\n${cell.text}` }));
  return { type: 'cells', columns: n, rows: [{ cells }] };
}

function requireFreshReads({ n, r, w }: Quorums): void {
  if (r + w > n) return;

  const stored = (i: number): Cell => (i < w ? { text: 'new', colour: 0 } : { text: 'old' });
  reject({
    text: `A stale read: with n = ${n}, r = ${r} and w = ${w}, a read can miss every replica that has the latest write.`,
    steps: [
      {
        text: `A write reaches ${counted(w, 'replica')}, and is acknowledged. Its other messages are delayed.`,
        picture: replicas(n, stored),
      },
      {
        text: `A later read waits for ${counted(r, 'replica')} (outlined), and returns the old value.`,
        picture: replicas(n, (i) => ({ ...stored(i), isMarked: i >= n - r })),
      },
    ],
  });
}

function requireAvailable({ n, r, w }: Quorums, operation: 'read' | 'write', reachable: number): void {
  const needed = operation === 'read' ? r : w;
  if (needed <= reachable) return;

  reject({
    text: `A refused ${operation}: the client can reach ${reachable} of ${n} replicas, but your ${operation} waits for ${needed}. This service must keep working in that case.`,
    picture: replicas(n, (i) => (i < reachable ? { text: 'up', colour: 0 } : { text: 'cut off', isMarked: true })),
  });
}

function requireFastReads({ n, r }: Quorums): void {
  if (LATENCIES_MS[r - 1]! <= MAX_READ_MS) return;

  const bars = LATENCIES_MS.slice(0, n).map((value, i) => ({
    name: `n${i + 1}`,
    value,
    text: `${value} ms`,
    isMarked: i < r,
  }));
  reject({
    text: `A slow read: waiting for ${r} of ${n} replicas takes ${LATENCIES_MS[r - 1]} ms, although nothing has failed. The limit is ${MAX_READ_MS} ms.`,
    picture: {
      type: 'bars',
      bars,
      caption: 'The time until each replica replies. The read waits for the highlighted ones.',
    },
  });
}

function checkAccounts(solution: Solution): string {
  for (const n of SIZES) {
    const quorums = quorumsOf(solution, 'accounts', n);
    const majority = Math.floor(n / 2) + 1;
    requireFreshReads(quorums);
    requireAvailable(quorums, 'write', majority);
    requireAvailable(quorums, 'read', majority);
  }
  return 'With 3 to 7 replicas, reads are fresh, and any majority can serve. In return, a minority must refuse requests.';
}

function checkCart(solution: Solution): string {
  for (const n of SIZES) {
    const quorums = quorumsOf(solution, 'cart', n);
    requireAvailable(quorums, 'write', 1);
    requireAvailable(quorums, 'read', 1);
  }
  return 'With 3 to 7 replicas, any single one can serve. In return, reads can be stale.';
}

function checkPrices(solution: Solution): string {
  for (const n of SIZES) {
    const quorums = quorumsOf(solution, 'prices', n);
    requireFreshReads(quorums);
    requireFastReads(quorums);
    requireAvailable(quorums, 'write', n - 1);
  }
  return 'With 3 to 7 replicas, reads are fresh and fast, and writes survive one failure. In return, writes wait for all replicas but one.';
}

export const cap: Check = { Accounts: checkAccounts, Cart: checkCart, Prices: checkPrices };
