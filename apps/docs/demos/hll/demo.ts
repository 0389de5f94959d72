/** The HyperLogLog demo definition: actions, narration and goals. */
import { xxh64 } from '@dsys/hash';
import { digestOf } from '../kit/digest.ts';
import { abridged, counted, number, percent } from '../kit/format.ts';
import type { Demo, Goal } from '../kit/run.ts';
import type { RunInPage } from '../kit/use-run.ts';
import { countRaised, landingOf, type Row, rowsOf, sketchOf } from './sketches.ts';
import {
  type Action,
  DEFAULTS,
  type Options,
  type Part,
  readAction,
  readOptions,
  type State,
  start,
  step,
} from './state.ts';

export type HllDemo = Demo<Options, Action, State>;
export type HllRun = RunInPage<Options, Action, State>;

export const PART_TITLES: Readonly<Record<Part, string>> = { a: 'A only', b: 'B only', both: 'both days' };

export const hllDemo: HllDemo = {
  name: 'hll',
  version: 1,
  defaults: DEFAULTS,
  start,
  step,
  label,
  narrate,
  intro: (state) =>
    `${counted(state.counts.a + state.counts.both, 'visitor')} came on the first day. ${number(2 ** state.precision)} registers each store the longest run of zeros in their hashes, plus one.`,
  goals: goals(),
  digest,
  readOptions,
  readAction,
};

function label(action: Action): string {
  switch (action.type) {
    case 'add':
      return `+ ${number(action.count)} ${PART_TITLES[action.part]}`;
    case 'word':
      return `+ ${action.word}`;
    case 'again':
      return 'all again';
    case 'precision':
      return `precision ${action.precision}`;
    case 'seed':
      return `seed ${action.seed}`;
    case 'estimator':
      return action.estimator === 'best' ? 'martingale' : 'improved';
  }
}

function narrate(before: State, action: Action, after: State): string {
  switch (action.type) {
    case 'add': {
      const day = action.part === 'b' ? 'b' : 'a';
      const raisedCount = countRaised(sketchOf(before, day).registers(), sketchOf(after, day).registers());
      const row = rowOf(after, day);
      return `${counted(action.count, 'new visitor')} raised ${raisedCount === 0 ? 'no register' : counted(raisedCount, 'register')} of day ${day.toUpperCase()}. ${estimateOf(row)}`;
    }
    case 'word': {
      const { index, rank } = landingOf(action.word, after.precision);
      const was = sketchOf(before, 'a').registers()[index]!;
      const effect = was >= rank ? `stays at ${was}` : `rises from ${was} to ${rank}`;
      return `The hash of “${abridged(action.word)}” selects register ${index}. Its next 1 bit is at position ${rank}, called its rank, so the register ${effect}.`;
    }
    case 'again':
      return 'The same visitors came again: no register rose, and the estimate is unchanged. Duplicates and order have no effect.';
    case 'precision':
      return `With ${number(2 ** after.precision)} registers, the typical error is ${percent(1.04 / Math.sqrt(2 ** after.precision))} instead of ${percent(1.04 / Math.sqrt(2 ** before.precision))}. ${estimateOf(rowOf(after, 'a'))}`;
    case 'seed':
      return `These are different visitors, but just as many. ${estimateOf(rowOf(after, 'a'))}`;
    case 'estimator':
      return after.estimator === 'best'
        ? 'The martingale estimator is updated at every register change. Its error is a fifth lower, but only until the first merge.'
        : 'Ertl’s improved estimator uses only the registers, so it also works after a merge.';
  }
}

const rowOf = (state: State, name: string): Row => rowsOf(state).find((row) => row.name === name)!;

function estimateOf({ estimate, truth }: Row): string {
  const rounded = Math.round(estimate);
  if (rounded === truth) return `The estimate is ${number(rounded)}, which is exact.`;
  return `The estimate is ${number(rounded)}, and the exact count is ${number(truth)}.`;
}

function goals(): Goal<Action, State>[] {
  const a = (state: State): Row => rowOf(state, 'a');
  return [
    {
      id: 'again',
      title: 'Have a hundred visitors or more come twice, and see that nothing changes.',
      hint: '“All of them again”.',
      reachedBy: (before, action) => action.type === 'again' && a(before).truth >= 100,
    },
    {
      id: 'rank',
      title: 'Raise a register to 14 or more.',
      hint: 'One hash in 8,192 has its first 1 so late. That is the key idea: a rank of r suggests about 2^r distinct items.',
      reachedBy: (_before, _action, after) =>
        sketchOf(after, 'a')
          .registers()
          .some((rank) => rank >= 14),
    },
    {
      id: 'precise',
      title: 'Count 10,000 visitors or more to within 1 % in 3,072 bytes.',
      hint: 'Precision 12 has a standard error of 1.3 to 1.6 %: try other visitors, by the seed, until you are lucky.',
      reachedBy: (_before, _action, after) => {
        const { truth, estimate } = a(after);
        return after.precision <= 12 && truth >= 10_000 && Math.abs(estimate / truth - 1) < 0.01;
      },
    },
    {
      id: 'below-zero',
      title: 'Make |A| + |B| − |A ∪ B| come out below zero.',
      hint: 'It subtracts estimates with errors of the size of the sets. Give both days thousands of visitors and little in common.',
      reachedBy: (_before, _action, after) =>
        after.counts.a > 0 && after.counts.b > 0 && rowOf(after, 'naive').estimate < -0.5,
    },
  ];
}

/** A hash of both stored sketches and of what else is shown. */
export function digest(state: State): string {
  const stored = (['a', 'b'] as const).map((day) => xxh64(sketchOf(state, day).toBytes()).toString(16));
  return digestOf([stored, state.seed, state.estimator]);
}
