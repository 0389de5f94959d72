/**
 * Fail-stop Ben-Or with n = 2f + 1 against the worst-case scheduler, by value iteration over the states between rounds.
 * Nodes with the same bit are interchangeable, so a state counts the decided and undecided nodes for each bit. The
 * transitions use the package's own code.
 */
import { proposalAfter, settle, thresholdsOf } from '../src/asynchronous/ben-or.ts';

/** Undecided with 0, undecided with 1, decided 0, decided 1. */
type State = readonly [number, number, number, number];

const list = (count, value) => Array.from({ length: count }, () => value);

/** The vote counts that a node that sent `own` can receive: any n − f messages of `counts` that include its own. */
function* hearings(counts, own, hears) {
  const [a, b, c] = counts;
  for (let i = 0; i <= Math.min(a, hears); i++)
    for (let j = 0; j <= Math.min(b, hears - i); j++) {
      const k = hears - i - j;
      if (k <= c && [i, j, k][own] > 0) yield [i, j, k];
    }
}

/** All ways to distribute `count` nodes over these outcomes, as vectors of counts. */
function* spreads(count, outcomes) {
  if (outcomes.length === 1) yield [count];
  else for (let i = 0; i <= count; i++) for (const rest of spreads(count - i, outcomes.slice(1))) yield [i, ...rest];
}

const choose = (n, k) => (k === 0 ? 1 : (choose(n - 1, k - 1) * n) / k);

/** The states that one choice of the scheduler can lead to, with their probabilities. */
function successors(n, [u0, u1, d0, d1]: State, isCommon) {
  const f = (n - 1) / 2;
  const thresholds = thresholdsOf(n, f, 'fail-stop');
  const [zeros, ones] = [u0 + d0, u1 + d1];
  const canPropose = [zeros, ones].map((mine, bit) => {
    if (mine === 0) return [null];
    const heard = [...hearings([zeros, ones, 0], bit, n - f)];
    return [...new Set(heard.map(([a, b]) => proposalAfter([...list(a, 0), ...list(b, 1)], thresholds)))];
  });
  const found = new Map();
  // The number of nodes in each class that propose 0, 1 or nothing determines what each node can receive next.
  const classes = [u0, u1, d0, d1];
  const choices = classes.map((count, i) =>
    [...spreads(count, canPropose[i % 2])].map((spread) => ({ spread, of: canPropose[i % 2] })),
  );
  const seen = new Set();
  for (const a of choices[0])
    for (const b of choices[1])
      for (const c of choices[2])
        for (const d of choices[3]) {
          const said = [a, b, c, d].map(({ spread, of }) =>
            [0, 1, null].map((value) => spread[of.indexOf(value)] ?? 0),
          );
          const key = said.join('|');
          if (seen.has(key)) continue;
          seen.add(key);
          const total = [0, 1, 2].map((i) => said.reduce((sum, each) => sum + each[i], 0));
          // The possible outcomes for each class and proposal. An outcome is the bit (2 for a coin flip), plus 3 if it
          // is decided.
          const groups = said.flatMap((numbers, kind) =>
            numbers.flatMap((count, own) => {
              if (count === 0) return [];
              const outcomes = new Set();
              for (const [x, y, z] of hearings(total, own, n - f)) {
                const { bit, isDecided } = settle([...list(x, 0), ...list(y, 1), ...list(z, null)], thresholds);
                outcomes.add((bit ?? 2) + (isDecided || kind >= 2 ? 3 : 0));
              }
              return [{ count, outcomes: [...outcomes] }];
            }),
          );
          let sums = new Map([['0,0,0,0,0,0', [0, 0, 0, 0, 0, 0]]]);
          for (const { count, outcomes } of groups) {
            const next = new Map();
            for (const sum of sums.values())
              for (const spread of spreads(count, outcomes)) {
                const more = [...sum];
                for (const [i, outcome] of outcomes.entries()) more[outcome] += spread[i];
                next.set(more.join(), more);
              }
            sums = next;
          }
          for (const [name, sum] of sums) found.set(name, sum);
        }
  return [...found.values()].map(([to0, to1, flips, done0, done1, doneFlips]) => {
    if (doneFlips > 0) throw new Error('a node that has decided never flips a coin');
    const all = [];
    if (isCommon && flips > 0)
      for (const heads of [0, flips]) all.push([0.5, [to0 + flips - heads, to1 + heads, done0, done1]]);
    else
      for (let heads = 0; heads <= flips; heads++)
        all.push([choose(flips, heads) / 2 ** flips, [to0 + flips - heads, to1 + heads, done0, done1]]);
    return all.map(([chance, state]) => [chance, state.join()]);
  });
}

/** The expected number of rounds under the worst scheduler, when the given number of nodes start with 1. */
export function longest(n, { isCommon = false } = {}) {
  const choices = new Map();
  const open = list(n + 1, 0).map((_, ones) => `${n - ones},${ones},0,0`);
  for (const name of open) {
    if (choices.has(name)) continue;
    const state = name.split(',').map(Number) as unknown as State;
    const ways = state[0] + state[1] === 0 ? [] : successors(n, state, isCommon);
    choices.set(name, ways);
    open.push(...ways.flatMap((way) => way.map(([, next]) => next)).filter((next) => !choices.has(next)));
  }
  const values = new Map([...choices.keys()].map((name) => [name, 0]));
  for (let change = 1; change > 1e-9;) {
    change = 0;
    for (const [name, ways] of choices) {
      if (ways.length === 0) continue;
      const value =
        1 + Math.max(...ways.map((way) => way.reduce((sum, [chance, next]) => sum + chance * values.get(next), 0)));
      change = Math.max(change, value - values.get(name));
      values.set(name, value);
    }
  }
  return list(n + 1, 0).map((_, ones) => Math.round(values.get(`${n - ones},${ones},0,0`) * 1e6) / 1e6);
}
