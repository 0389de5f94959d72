/**
 * A guided run in chapters. Its events are ordinary actions on the real protocol, so the user can take over at any
 * point, and a link replays it.
 *
 * A step is a caption and one or more moves. A move is a scenario step (see `scenario.ts`), several of them in an array,
 * or `round`, in which all messages in flight arrive together, or are lost if their destination is unreachable. `rounds`
 * repeats that move until no message is in flight. Disk and state machine operations complete at the end of each move.
 * The caption appears after the step's first move.
 */
import type { ProtocolTypes } from '@dsys/core';
import { readingMs } from '../kit/reading-time.ts';
import type { Move } from '../kit/use-play.ts';
import { nextLocalWork } from './automatic-events.ts';
import { actOf } from './scenario.ts';
import { demoOf, type Scene, type Stage } from './scene.ts';

export type TourStep = readonly [caption: string, ...moves: (string | readonly string[])[]];

export interface Chapter {
  readonly title: string;
  readonly steps: readonly TourStep[];
}

/** Minimum time for a step at normal speed. A longer caption gets more. */
const MIN_STEP_MS = 2_600;
/** Duration of the first move, which is short because the user has already read the greeting. */
const OPENING_MS = 1_200;
/** A faster message is hard to follow. */
const MIN_MOVE_MS = 550;

export interface TourMove<V extends ProtocolTypes> extends Move<string> {
  readonly before: Stage<V>;
  readonly after: Stage<V>;
  /** The number of events in the run after this move. */
  readonly events: number;
  /** The chapter, the step's number in the whole tour, and the caption that are shown after this move. */
  readonly chapter: number;
  readonly step: number;
  readonly caption: string;
}

/** Runs the scene's tour once to resolve its moves to action names. Empty if the scene has no tour. */
export function movesOf<V extends ProtocolTypes>(scene: Scene<V>): TourMove<V>[] {
  if (scene.tour === undefined) return [];
  const demo = demoOf(scene);
  let stage = demo.start(demo.defaults);

  function perform(commands: readonly string[]): Pick<TourMove<V>, 'actions' | 'before' | 'after'> {
    const before = stage;
    const actions: string[] = [];
    const act = (id: string): void => {
      stage = demo.step(stage, id);
      actions.push(id);
    };
    for (const command of commands) {
      if (command !== 'round') act(actOf(scene, stage, command));
      else {
        const deliverable = new Set(stage.world.enabled().map(({ id }) => id));
        for (const { id } of stage.world.network.inOrder().toSorted((a, b) => a.number - b.number))
          act(deliverable.has(`deliver ${id}`) ? `deliver ${id}` : `drop ${id}`);
      }
    }
    for (let id = nextLocalWork(stage); id !== null; id = nextLocalWork(stage)) act(id);
    return { actions, before, after: stage };
  }

  const moves: TourMove<V>[] = [];
  let [step, durationMs] = [0, OPENING_MS];
  scene.tour.forEach(({ steps }, chapter) => {
    for (const [caption, ...commands] of steps) {
      step++;
      const groups: ReturnType<typeof perform>[] = [];
      for (const command of commands)
        if (command !== 'rounds') groups.push(perform([command].flat()));
        else while (stage.world.network.inOrder().length > 0) groups.push(perform(['round']));
      for (const group of groups) {
        moves.push({ ...group, durationMs, events: group.after.events, chapter, step, caption });
        // A caption stays for the rest of its step and for the first move of the next one.
        durationMs = Math.max(MIN_MOVE_MS, Math.ceil(Math.max(MIN_STEP_MS, readingMs(caption)) / groups.length));
      }
    }
  });
  return moves;
}
