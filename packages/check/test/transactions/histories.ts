/** Random and scripted list-append histories. */
import { below, pick, type Random, seededRandom } from '@dsys/core';
import type { HistoryEvent, ListOperation, Transaction } from '../../src/index.ts';

type State = Record<string, number[]>;

/** Runs a few transactions on a database with a randomly chosen defect, and returns them in invocation order. */
export function randomTransactions(seed: number): { transactions: Transaction[]; history: HistoryEvent[] } {
  const random = seededRandom(seed);
  const defect = pick(random, ['none', 'snapshot', 'snapshot', 'snapshot', 'old-reads', 'key-order', 'corrupt']);
  const keys = ['x', 'y', 'z', 'w'].slice(0, 2 + below(random, 3));
  const states: State[] = [Object.fromEntries(keys.map((key) => [key, []]))];
  const overlap = pick(random, [5, 30, 100]);
  let elements = 0;
  const runs = Array.from({ length: 3 + below(random, 4) }, (_, process) => {
    const snapshot = defect === 'snapshot' ? pick(random, states) : states.at(-1)!;
    const next = { ...states.at(-1)! };
    const own = { ...states[0]! };
    const operations = Array.from({ length: 1 + below(random, 3) }, (): ListOperation => {
      const key = pick(random, keys);
      if (below(random, 2) === 0) {
        elements++;
        own[key] = [...own[key]!, elements];
        const at = defect === 'key-order' ? below(random, next[key]!.length + 1) : next[key]!.length;
        next[key] = next[key]!.toSpliced(at, 0, elements);
        return ['append', key, elements];
      }
      const list = [...(defect === 'old-reads' ? pick(random, states) : snapshot)[key]!, ...own[key]!];
      return ['r', key, defect === 'corrupt' ? corrupted(random, list) : list];
    });
    const outcome = pick(random, ['ok', 'ok', 'ok', 'ok', 'ok', 'ok', 'fail', 'info'] as const);
    if (below(random, 20) < { ok: 19, info: 12, fail: 2 }[outcome]) states.push(next);
    return { process, outcome, operations };
  });

  const history = runs
    .flatMap(({ process, outcome, operations }) => {
      const time = 10 * process + below(random, 25);
      const [invocation, completion] = eventsOf(process, outcome, operations);
      const events = [
        { ...invocation, time },
        { ...completion, time: time + below(random, overlap) },
      ];
      return outcome === 'info' ? events.slice(0, 1 + below(random, 2)) : events;
    })
    .sort((a, b) => a.time - b.time);
  const transactions = runs
    .map((run) => {
      const indexOf = (type: string) => history.findIndex((each) => each.process === run.process && each.type === type);
      return { ...run, start: indexOf('invoke'), end: run.outcome === 'ok' ? indexOf('ok') : Number.POSITIVE_INFINITY };
    })
    .sort((a, b) => a.start - b.start)
    .map((run, id) => ({ ...run, id }));
  return { transactions, history };
}

function corrupted(random: Random, list: number[]): number[] {
  if (below(random, 3) > 0) return list;
  return pick(random, [list.slice(1), list.slice(0, -1), list.toReversed(), [...list, 1 + below(random, 5)]]);
}

function eventsOf(
  process: number,
  type: Transaction['outcome'],
  operations: ListOperation[],
): [HistoryEvent, HistoryEvent] {
  const invoked = operations.map(([f, key, value]) => [f, key, f === 'r' ? null : value]);
  return [
    { process, type: 'invoke', f: 'txn', value: invoked },
    { process, type, f: 'txn', value: type === 'ok' ? operations : 'timeout' },
  ];
}

/**
 * Builds a history whose transactions run one after another. In `x+1 y=1,2 | z= fail`, the first appends 1 to x and
 * reads y as [1, 2]. The second reads z and fails.
 */
export function sequential(script: string): HistoryEvent[] {
  return script.split(' | ').flatMap((text, process) => {
    const operations = [...text.matchAll(/(\w+)([+=])(\S*)/g)].map(
      ([, key, sign, value]): ListOperation =>
        sign === '+' ? ['append', key!, Number(value)] : ['r', key!, JSON.parse(`[${value}]`)],
    );
    const outcome = (['fail', 'info'] as const).find((each) => text.endsWith(each)) ?? 'ok';
    return eventsOf(process, outcome, operations);
  });
}

/** Like {@link sequential}, but all transactions overlap. */
export const concurrent = (script: string): HistoryEvent[] =>
  sequential(script).sort((a, b) => Number(b.type === 'invoke') - Number(a.type === 'invoke'));

/**
 * Runs ten clients on a correct database with optimistic concurrency control. A transaction has four operations on
 * 100 active keys, and a key is replaced after 32 appends.
 */
export function databaseHistory(count: number, level: 'snapshot-isolation' | 'strict-serializable'): HistoryEvent[] {
  const random = seededRandom(count);
  const lists: number[][] = Array.from({ length: 100 }, () => []);
  const active = [...lists.keys()];
  const history: HistoryEvent[] = [];
  const commits = new Map<number, () => void>();
  for (let id = 0; id < count; id++) {
    const process = below(random, 10);
    commits.get(process)?.();
    const validated = new Map<number, number[]>();
    const written = new Map<number, number[]>();
    const operations = Array.from({ length: 4 }, (_, i): ListOperation => {
      const slot = below(random, active.length);
      if (lists[active[slot]!]!.length >= 32) active[slot] = lists.push([]) - 1;
      const key = active[slot]!;
      const list = written.get(key) ?? lists[key]!;
      const isRead = below(random, 2) === 0;
      if (!isRead || level === 'strict-serializable') validated.set(key, lists[key]!);
      if (isRead) return ['r', key, list];
      written.set(key, list.concat(4 * id + i));
      return ['append', key, 4 * id + i];
    });
    const [invocation, completion] = eventsOf(process, 'ok', operations);
    history.push(invocation);
    commits.set(process, () => {
      const isValid = [...validated].every(([key, list]) => lists[key] === list);
      if (isValid) for (const [key, list] of written) lists[key] = list;
      history.push(isValid ? completion : { ...invocation, type: 'fail' });
    });
  }
  return history;
}
