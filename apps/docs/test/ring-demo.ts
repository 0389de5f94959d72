/** The demo on its bundled keys, for tests. */
import { accessLog } from '../demos/hashring/data/access-log.ts';
import { type HashRingDemo, hashRingDemo } from '../demos/hashring/demo.ts';
import type { Measure } from '../demos/hashring/report.ts';
import { KeySource } from '../demos/hashring/source.ts';
import { type Action, DEFAULTS, type Options, type State } from '../demos/hashring/state.ts';
import { emptyHistory, type History, record } from '../demos/kit/history.ts';
import { Replay } from '../demos/kit/replay.ts';

export const source: KeySource = new KeySource(accessLog(), 'log', false);
export const measure: Measure = source.measure('path');
export const demo: HashRingDemo = hashRingDemo(source);

/** The result of applying these actions in order. */
export interface Played {
  readonly history: History<Action>;
  readonly replay: Replay<Options, Action, State>;
  readonly state: State;
  readonly sentence: string;
  /** Ids of the goals that were reached. */
  readonly reached: string[];
}

export function play(actions: readonly Action[], options: Partial<Options> = {}): Played {
  const replay = new Replay(demo, { ...DEFAULTS, ...options });
  const history = actions.reduce<History<Action>>(record, emptyHistory());
  return {
    history,
    replay,
    state: replay.stateAt(history),
    sentence: replay.narrationAt(history),
    reached: [...replay.reached(history).keys()].map(({ id }) => id),
  };
}
