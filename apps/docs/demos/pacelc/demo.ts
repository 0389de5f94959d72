/** The PACELC demo definition: actions, narration and goals. */
import { digestOf } from '../kit/digest.ts';
import { percent } from '../kit/format.ts';
import type { Demo, Goal } from '../kit/run.ts';
import type { Rules } from '../kit/use-play.ts';
import {
  type Action,
  type Network,
  nextSetting,
  ORDER,
  type Point,
  readAction,
  readNetwork,
  requestMs,
  SETTINGS,
  type State,
  start,
  step,
} from './state.ts';

const COUNTRY: Network = { delayMs: 10, afterMs: 0 };

/** `0.5 ms`, `31 ms`. */
export const inMs = (ms: number): string => `${ms < 1 ? ms.toFixed(1).replace('0.0', '0') : Math.round(ms)} ms`;

/** The quickest setting of which no read was old; null where there is none. */
const quickest = ({ points }: State) =>
  ORDER.filter((setting) => points[setting]?.old === 0).sort(
    (a, b) => requestMs(points[a]!) - requestMs(points[b]!),
  )[0] ?? null;

const goals: readonly Goal<Action, State>[] = [
  {
    id: 'quick',
    title: 'Find a setting in which reads are local and never stale.',
    hint: 'If a read asks one copy only, a write must have reached all of them.',
    solution: () => ({ options: COUNTRY, actions: [{ type: 'measure', setting: '1-3' }] }),
    reachedBy: (_before, _action, { points }) => points['1-3']?.old === 0,
  },
  {
    id: 'later',
    title: 'Avoid stale reads with R = 1 and W = 1.',
    hint: 'Copies are brought up to date in the background. How long does that take?',
    solution: () => ({
      options: COUNTRY,
      actions: [
        { type: 'measure', setting: '1-1' },
        { type: 'network', delayMs: 10, afterMs: 500 },
      ],
    }),
    reachedBy: (_before, _action, { points }) => points['1-1']?.old === 0,
  },
  {
    id: 'far',
    title: 'Make a linearizable write take longer than a blink of the eye, 200 ms.',
    hint: 'How far are the nodes from each other?',
    solution: () => ({
      options: COUNTRY,
      actions: [
        { type: 'measure', setting: 'linearizable' },
        { type: 'network', delayMs: 50, afterMs: 0 },
      ],
    }),
    reachedBy: (_before, _action, { points }) => (points.linearizable?.writeMs ?? 0) > 200,
  },
];

const oldIn = ({ old }: Point): string => (old === 0 ? 'No read is stale' : `${percent(old)} of reads are stale`);

function narrate(_before: State, action: Action, after: State): string {
  if (action.type === 'network') {
    const where = `A message takes ${action.delayMs} ms now, and reads come ${action.afterMs === 0 ? 'right after writes' : `${action.afterMs} ms after writes`}.`;
    const best = quickest(after);
    return best === null ? where : `${where} The fastest setting without stale reads: ${SETTINGS[best].name}.`;
  }
  const point = after.points[action.setting]!;
  return `${SETTINGS[action.setting].name}: reads take ${inMs(point.readMs)}, writes ${inMs(point.writeMs)}. ${oldIn(point)}.`;
}

export const pacelcDemo: Demo<Network, Action, State> = {
  name: 'pacelc',
  version: 1,
  defaults: COUNTRY,
  start,
  step,
  label: (action) =>
    action.type === 'measure'
      ? SETTINGS[action.setting].name
      : `${action.delayMs} ms away, read after ${action.afterMs} ms`,
  narrate,
  intro: () =>
    'Three nodes, 10 ms apart, with no partition. Press Play to see the latency cost of avoiding stale reads.',
  goals,
  hasDigestInLink: true,
  digest: ({ delayMs, afterMs, points }) =>
    digestOf([delayMs, afterMs, ORDER.map((setting) => points[setting] ?? null)]),
  readOptions: readNetwork,
  readAction,
};

export const rules: Rules<Action, State> = {
  next(state) {
    const setting = nextSetting(state);
    return setting === null ? null : { type: 'measure', setting };
  },
  begin: () => null,
  isStop: () => false,
};
