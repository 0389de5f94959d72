/** A short scripted run of a scene, which a widget steps through. `tour.ts` describes the notation. */
import type { ProtocolTypes } from '@dsys/core';
import type { Scene, Stage } from './scene.ts';
import { movesOf, type TourMove, type TourStep } from './tour.ts';

/** The widget opens after the moves of the first step, so they set up the situation. */
export type Script = readonly TourStep[];

interface ScriptStep<V extends ProtocolTypes> {
  readonly caption: string;
  readonly moves: readonly TourMove<V>[];
  /** The state after the step's last move. */
  readonly stage: Stage<V>;
}

export function runScript<V extends ProtocolTypes>(scene: Scene<V>, script: Script): ScriptStep<V>[] {
  const all = movesOf({ ...scene, tour: [{ title: '', steps: script }] });
  return script.map(([caption], i) => {
    const moves = all.filter(({ step }) => step === i + 1);
    return { caption, moves, stage: moves.at(-1)!.after };
  });
}
