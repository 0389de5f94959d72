/** The count-min sketch demo definition: actions, narration and goals. */
import { xxh64 } from '@dsys/hash';
import { digestOf } from '../kit/digest.ts';
import { abridged, bytes, counted, fixed, number, percent } from '../kit/format.ts';
import type { Demo, Goal } from '../kit/run.ts';
import type { RunInPage } from '../kit/use-run.ts';
import type { Report } from './report.ts';
import {
  type Action,
  ALL_LINES,
  DEFAULTS,
  type Options,
  readAction,
  readOptions,
  type State,
  start,
  step,
} from './state.ts';

export type CmsDemo = Demo<Options, Action, State>;
export type CmsRun = RunInPage<Options, Action, State>;

export const FIELD_TITLES = { path: 'pages', client: 'addresses' } as const;

/** The demo on this log. */
export function cmsDemo(report: Report): CmsDemo {
  return {
    name: 'cms',
    version: 1,
    defaults: DEFAULTS,
    start,
    step,
    label,
    narrate: (before, action, after) => narrate(report, before, action, after),
    intro: (state) =>
      `${counted(state.lines, 'request was', 'requests were')} counted in ${number(state.width * state.depth)} counters, which take ${bytes(4 * state.width * state.depth)}. ${errorsOf(report, state)}`,
    goals: goals(report),
    digest: (state) => digest(report, state),
    readOptions,
    readAction,
  };
}

function label(action: Action): string {
  switch (action.type) {
    case 'read':
      return `+ ${counted(action.lines, 'line')}`;
    case 'shape':
      return `${number(action.width)} × ${action.depth}`;
    case 'update':
      return action.update;
    case 'field':
      return FIELD_TITLES[action.field];
    case 'ask':
      return `${action.key.length > 24 ? `${action.key.slice(0, 23)}…` : action.key}?`;
  }
}

function narrate(report: Report, before: State, action: Action, after: State): string {
  switch (action.type) {
    case 'read':
      return `${number(after.lines)} of ${number(ALL_LINES)} requests are counted now. ${errorsOf(report, after)}`;
    case 'shape':
      return `The sketch now has ${counted(after.depth, 'row')} of ${number(after.width)} counters, and takes ${bytes(4 * after.width * after.depth)}. ${changeOf(report, before, after)} ${boundOf(report, after)}`;
    case 'update':
      return after.update === 'conservative'
        ? `Conservative update raises only a key’s lowest counters, so counts can no longer be removed. ${changeOf(report, before, after)}`
        : `Plain update raises all of a key’s counters, so counts can be removed again. ${changeOf(report, before, after)}`;
    case 'field':
      return `The sketch now counts ${number(report.exact(after).length)} different ${FIELD_TITLES[after.field]}. ${errorsOf(report, after)}`;
    case 'ask': {
      const estimate = report.sketch(after).estimate(action.key);
      const exact = report.exactOf(after, action.key);
      const truth =
        exact === estimate
          ? 'That is exact.'
          : `The exact count is ${number(exact)}, and the rest comes from keys that share that counter.`;
      return `The estimate for ${abridged(action.key)} is ${number(estimate)}, the lowest of its counters. ${truth}`;
    }
  }
}

/** A mean error: a decimal, two when it is small. */
export const figure = (value: number): string => fixed(value, value < 1 ? 2 : 1);

function errorsOf(report: Report, state: State): string {
  const { mean, max } = report.errors(state);
  return `Keys share counters, so estimates are too high by ${figure(mean)} on average, and by ${number(max)} at worst.`;
}

function changeOf(report: Report, before: State, after: State): string {
  return `The average overcount goes from ${figure(report.errors(before).mean)} to ${figure(report.errors(after).mean)}.`;
}

function boundOf(report: Report, state: State): string {
  const sketch = report.sketch(state);
  const { beyond } = report.errors(state);
  return `${percent(beyond)} of the keys exceed the error bound of ${fixed(sketch.epsilon * sketch.total, 1)}, and theory allows ${percent(sketch.delta)}.`;
}

function goals(report: Report): Goal<Action, State>[] {
  return [
    {
      id: 'ghost',
      title: 'Get a nonzero estimate for a key that never occurred.',
      hint: 'In a small table, any key shares its cells with other keys.',
      reachedBy: (_before, action, after) =>
        action.type === 'ask' &&
        report.exactOf(after, action.key) === 0 &&
        report.sketch(after).estimate(action.key) > 0,
    },
    {
      id: 'row',
      title: 'Break the bound for more than 1 % of the keys.',
      hint: 'The failure probability δ depends on the number of rows. Try a single row.',
      reachedBy: (_before, _action, after) => after.lines > 0 && report.errors(after).beyond > 0.01,
    },
    {
      id: 'top-ten',
      title: 'Find the ten most frequent of the whole log, and no others, in at most 2,048 bytes.',
      hint: 'You have 512 counters. Try different widths and depths, and conservative update.',
      reachedBy: (_before, _action, after) =>
        after.lines === ALL_LINES &&
        4 * after.width * after.depth <= 2_048 &&
        report.top(after, 10).every(({ exact }) => exact >= report.exact(after)[9]![1]),
    },
    {
      id: 'halved',
      title: 'Bring the mean error of the whole log below one request.',
      hint: 'Doubling the width halves the error.',
      reachedBy: (_before, _action, after) => after.lines === ALL_LINES && report.errors(after).mean < 1,
    },
  ];
}

/** A hash of the serialized sketch and the query. */
function digest(report: Report, state: State): string {
  const stored = xxh64(report.sketch(state).toBytes()).toString(16);
  return digestOf([stored, state.field, state.asked]);
}
