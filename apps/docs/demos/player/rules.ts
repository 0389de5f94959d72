/** The playback rules of a scene. */
import type { ProtocolTypes } from '@dsys/core';
import type { Rules } from '../kit/use-play.ts';
import { readAct } from './acts.ts';
import { nextAutomaticEvent } from './automatic-events.ts';
import { captionOf } from './captions.ts';
import { choices, type Scene, type Stage, shownNodes } from './scene.ts';
import { firstToFire } from './timers.ts';

/** Stops at the scene's stop condition (by default, a new leader), at an invariant violation, or when idle. */
export function rulesOf<V extends ProtocolTypes>(scene: Scene<V>): Rules<string, Stage<V>> {
  const leading = ({ world }: Stage<V>): string[] =>
    [...world.nodes.values()].filter((node) => node.isUp && scene.look(node).tone === 'leads').map(({ id }) => id);
  const begin = (stage: Stage<V>): string | null =>
    scene.begin === undefined ? beginning(scene, stage) : scene.begin(stage);
  return {
    next: (stage) => nextAutomaticEvent(stage) ?? (scene.playsThrough?.(stage) === true ? begin(stage) : null),
    begin,
    caption: (before, action, after) => captionOf(scene, before, readAct(action), after),
    isStop(before, after) {
      if (after.world.violation() !== null) return true;
      if (scene.isStop !== undefined) return scene.isStop(before, after);
      const led = leading(before);
      return leading(after).some((id) => !led.includes(id));
    },
  };
}

/** When idle, fire the earliest timer. If there is none, send a client request. */
export function beginning<V extends ProtocolTypes>(scene: Scene<V>, stage: Stage<V>): string | null {
  const enabled = choices(scene, stage);
  const canFire = enabled.flatMap((each) => (each.type === 'timeout' ? [each.node] : []));
  const first = firstToFire(
    stage.timers,
    shownNodes(scene, stage).flatMap(({ id }) => (canFire.includes(id) ? [id] : [])),
  );
  return first === null ? (enabled.find(({ type }) => type === 'ask')?.id ?? null) : `timeout ${first}`;
}
