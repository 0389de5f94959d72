/** The format explainer demo definition: actions, narration and goals. */
import { digestOf } from '../kit/digest.ts';
import { counted, number, bytes as size } from '../kit/format.ts';
import type { Demo, Goal } from '../kit/run.ts';
import type { RunInPage } from '../kit/use-run.ts';
import { explain } from './explain.ts';
import type { Explained } from './explained.ts';
import { SAMPLES } from './samples.ts';
import {
  type Action,
  bytesOf,
  DEFAULTS,
  type Options,
  readAction,
  readOptions,
  type State,
  start,
  step,
} from './state.ts';

export type ExplainDemo = Demo<Options, Action, State>;
export type ExplainRun = RunInPage<Options, Action, State>;

export const explainDemo: ExplainDemo = {
  name: 'explain',
  version: 1,
  defaults: DEFAULTS,
  start,
  step,
  label,
  narrate,
  intro: describeInput,
  goals: goals(),
  digest: ({ data, asked }) => digestOf([data, asked]),
  readOptions,
  readAction,
};

/** The explanation of the open blob. */
export const explainedOf = ({ data }: State): Explained => explain(bytesOf(data));

function label(action: Action): string {
  switch (action.type) {
    case 'open':
      return SAMPLES.find(({ id }) => id === action.sample)!.title;
    case 'drop':
      return action.name.length > 24 ? `${action.name.slice(0, 23)}…` : action.name;
    case 'turn':
      return `→ ${action.form}`;
    case 'ask':
      return `${action.key.length > 24 ? `${action.key.slice(0, 23)}…` : action.key}?`;
  }
}

function narrate(before: State, action: Action, after: State): string {
  switch (action.type) {
    case 'open':
    case 'drop':
      return describeInput(after);
    case 'turn':
      return `${size(bytesOf(before.data).length)} became ${size(bytesOf(after.data).length)}. ${describeInput(after)}`;
    case 'ask':
      return explainedOf(after).ask(action.key);
  }
}

function describeInput(state: State): string {
  const explained = explainedOf(state);
  return `${explained.what} It has ${describeCount(explained)}.`;
}

/** `2,000 items or so, between 1,968 and 2,034`. */
export function describeCount({ count: { estimate, lower, upper } }: Explained): string {
  const items = Math.round(estimate);
  if (!Number.isFinite(estimate)) return 'too many items to estimate';
  if (lower === undefined || upper === undefined) return `about ${counted(items, 'item')}, by the bits that are set`;
  if (Math.round(lower) === items && Math.round(upper) === items) return counted(items, 'item');
  return `about ${counted(items, 'item')}, between ${number(Math.round(lower))} and ${number(Math.round(upper))} with two standard errors`;
}

function goals(): Goal<Action, State>[] {
  return [
    {
      id: 'turned',
      title: 'Turn a blob into another form of the same sketch, and back.',
      hint: 'Redis has a sparse and a dense encoding. A Parquet filter has the same bits as a split-block filter from @dsys/bloom.',
      // A sketch has two forms, so the second turn leads back. Halving makes another sketch.
      reachedBy: (_before, _action, { turns }) => turns.length >= 2 && !turns.slice(-2).includes('half'),
    },
    {
      id: 'absent',
      title: 'Prove that a key was never added.',
      hint: 'Samples hold key:0, key:1 and so on. Ask for something else.',
      reachedBy: (_before, action, after) =>
        action.type === 'ask' &&
        /never|certainly not/.test(explainedOf(after).ask(action.key).replace(`“${action.key}”`, '')),
    },
    {
      id: 'own',
      title: 'Open your own blob.',
      hint: 'redis-cli --raw GET visitors > visitors.hyll, or paste what psql shows for a value of type hll. It stays in this page.',
      reachedBy: (_before, action) => action.type === 'drop',
    },
  ];
}
