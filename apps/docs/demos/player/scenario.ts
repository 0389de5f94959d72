/**
 * A readable description of a run: the variant and its actions. Messages are identified by label, because their network
 * names are digests. Pages show scenarios as solutions, and tests replay them.
 *
 *     deliver n1>n2 RequestVote, term 2      the first message on that link with this label
 *     quiet                                  all automatic events, until idle
 *     on                                     the same, up to the event at which the scene stops Play
 */
import type { ProtocolTypes } from '@dsys/core';
import { nextAutomaticEvent } from './automatic-events.ts';
import { labelOf } from './narration.ts';
import type { Scene, Stage } from './scene.ts';

export interface Scenario {
  readonly variant: string;
  readonly commands: readonly string[];
}

/** Resolves these scenario steps to action names, starting from this state. `step` applies one action. */
export function actsOf<V extends ProtocolTypes>(
  scene: Scene<V>,
  begin: Stage<V>,
  commands: readonly string[],
  step: (stage: Stage<V>, id: string) => Stage<V>,
): string[] {
  let stage = begin;
  const acts: string[] = [];
  const act = (id: string): void => {
    stage = step(stage, id);
    acts.push(id);
  };
  const advance = (stops: boolean): void => {
    for (let id = nextAutomaticEvent(stage); id !== null; id = nextAutomaticEvent(stage)) {
      const before = stage;
      act(id);
      if (stops && scene.isStop?.(before, stage) === true) return;
    }
  };
  for (const command of commands)
    if (command === 'quiet' || command === 'on') advance(command === 'on');
    else act(actOf(scene, stage, command));
  return acts;
}

/**
 * Resolves a scenario step to an action name. If no message matches, throws a `RangeError` that lists the available
 * ones.
 */
export function actOf<V extends ProtocolTypes>(scene: Scene<V>, stage: Stage<V>, command: string): string {
  const [, type, link, label] = /^(deliver|drop|repeat|hold|release) (\S+) (.*)$/.exec(command) ?? [];
  if (type === undefined) return command;
  const on = stage.world.network.inOrder().filter(({ from, to }) => `${from}>${to}` === link);
  const found = on.find((frame) => labelOf(scene, stage, frame) === label);
  if (found === undefined)
    throw new RangeError(
      `${command}: there is ${on.map((frame) => labelOf(scene, stage, frame)).join('; ') || 'nothing'}`,
    );
  return `${type} ${found.id}`;
}
