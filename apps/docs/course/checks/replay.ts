import type { Transition, TransitionSystem } from '@dsys/check';
import type { Picture, Step } from '../model.ts';
import { fail } from '../worker/solution.ts';

/** Draws each state on a path that the model checker has found. The system has one initial state. */
export function replay<S>(system: TransitionSystem<S>, path: readonly string[], draw: (state: S) => Picture): Step[] {
  let state: S = [...system.initial()][0]!;
  return path.map((text) => {
    const transition: (Transition<S> & Pick<Step, 'brokenRule'>) | undefined = [...system.next(state)].find(
      ({ action }) => action === text,
    );
    if (transition === undefined)
      fail('Your code gave different results for the same arguments. Keep no state outside its functions.');
    state = transition.state;
    return { text, picture: draw(state), brokenRule: transition.brokenRule };
  });
}
