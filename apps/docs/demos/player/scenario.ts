/**
 * A readable description of a run: the variant and its actions. Messages are identified by label, because their network
 * names are digests. Pages show scenarios as solutions, and tests replay them.
 *
 *     deliver n1>n2 RequestVote, term 2      the first message on that link with this label
 *     quiet                                  all automatic events, until idle
 *     on                                     the same, up to the event at which the scene stops Play
 */
import type { ProtocolTypes } from '@dsys/core';
import { nextByItself } from './by-itself.js';
import type { Scene, Stage } from './scene.js';
import { labelOf } from './sentences.js';

export interface Scenario {
  readonly variant: string;
  readonly wishes: readonly string[];
}

/** Resolves these scenario steps to action names, starting from this state. `step` applies one action. */
export function actsOf<V extends ProtocolTypes>(
  scene: Scene<V>,
  begin: Stage<V>,
  wishes: readonly string[],
  step: (stage: Stage<V>, id: string) => Stage<V>,
): string[] {
  let stage = begin;
  const acts: string[] = [];
  const act = (id: string): void => {
    stage = step(stage, id);
    acts.push(id);
  };
  const goOn = (stops: boolean): void => {
    for (let id = nextByItself(stage); id !== null; id = nextByItself(stage)) {
      const before = stage;
      act(id);
      if (stops && scene.isStop?.(before, stage) === true) return;
    }
  };
  for (const wish of wishes)
    if (wish === 'quiet' || wish === 'on') goOn(wish === 'on');
    else act(actOf(scene, stage, wish));
  return acts;
}

/**
 * Resolves a scenario step to an action name. If no message matches, throws a `RangeError` that lists the available
 * ones.
 */
export function actOf<V extends ProtocolTypes>(scene: Scene<V>, stage: Stage<V>, wish: string): string {
  const [, type, link, label] = /^(deliver|drop|repeat|hold|release) (\S+) (.*)$/.exec(wish) ?? [];
  if (type === undefined) return wish;
  const on = stage.world.network.inOrder().filter(({ from, to }) => `${from}>${to}` === link);
  const found = on.find((frame) => labelOf(scene, stage, frame) === label);
  if (found === undefined)
    throw new RangeError(
      `${wish}: there is ${on.map((frame) => labelOf(scene, stage, frame)).join('; ') || 'nothing'}`,
    );
  return `${type} ${found.id}`;
}
