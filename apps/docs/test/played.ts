import { emptyHistory, type History, record } from '../demos/kit/history.ts';
import { Replay } from '../demos/kit/replay.ts';
import type { Demo } from '../demos/kit/run.ts';

/** A demo's state after some actions, the narration of the last action, and the IDs of the goals reached. */
export interface Played<State> {
  readonly state: State;
  readonly sentence: string;
  readonly reached: string[];
}

/** Plays actions in a row from a demo's beginning, as a page would. */
export const player =
  <Options, Action, State>(demo: Demo<Options, Action, State>) =>
  (...actions: Action[]): Played<State> => {
    const replay = new Replay(demo, demo.defaults);
    const history = actions.reduce<History<Action>>(record, emptyHistory());
    return {
      state: replay.stateAt(history),
      sentence: replay.narrationAt(history),
      reached: [...replay.reached(history).keys()].map(({ id }) => id),
    };
  };
