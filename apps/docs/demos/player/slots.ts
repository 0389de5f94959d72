/**
 * A node's buttons. Each keeps its position: unavailable actions are disabled and new ones are appended, so a second
 * press on the same spot never triggers a different action.
 */
import type { ProtocolTypes } from '@dsys/core';
import type { SimAction, SimNode } from '@dsys/sim';
import { plural } from '../kit/format.ts';
import { askTitle } from './ask.ts';
import { restartedAs } from './restarts.ts';
import type { Scene, Stage } from './scene.ts';

export interface Slot {
  /** The button's purpose, which stays the same whichever node leads. */
  readonly key: string;
  readonly title: string;
  /** The name of the action; null while it can't happen. */
  readonly action: string | null;
  /** The button group: protocol steps or faults. */
  readonly isFault: boolean;
}

const FAULTS = ['crash', 'restart', 'wipe', 'rot'];

/** Updates the slots for the node's currently available actions. */
export function slotsAfter<V extends ProtocolTypes>(
  before: readonly Slot[],
  scene: Scene<V>,
  stage: Stage<V>,
  node: SimNode<V>,
  actions: readonly SimAction[],
): Slot[] {
  const asks = scene.asks(stage);
  const flush = Math.max(0, ...actions.map((action) => (action.type === 'crash' ? action.survivors : 0)));
  const slot = (key: string, title: string, action: string | null): Slot => {
    return { key, title, action, isFault: FAULTS.includes(key.split(' ')[0]!) };
  };
  const slotOf = (action: SimAction): Slot => {
    const { type, id } = action;
    switch (type) {
      case 'ask': {
        const title = askTitle(asks, action.op) ?? 'Ask';
        return slot(`ask ${asks.findIndex((each) => each.title === title)}`, title, id);
      }
      case 'crash': {
        if (action.survivors === 0) return slot('crash', 'Crash', id);
        const isComplete = action.survivors === flush;
        const title = isComplete
          ? 'Crash, flush survives'
          : `Crash, ${action.survivors} of ${flush} records ${plural(action.survivors, 'survives', 'survive')}`;
        return slot(`crash ${isComplete ? 'all' : action.survivors}`, title, id);
      }
      case 'restart': {
        const as = restartedAs(scene, stage, action);
        return slot(`restart${as}`, `Restart${as}`, id);
      }
      case 'timeout':
        return slot('timeout', scene.timeoutTitle?.(node) ?? 'Time out', id);
      default:
        return slot(type, TITLES[type] ?? type, id);
    }
  };
  const now = actions.map(slotOf);
  const reserved = scene.isFused === true ? FAULTS.slice(0, 2) : ALWAYS;
  const first = before.length > 0 ? before : [...now, ...reserved.map((type) => slot(type, TITLES[type]!, null))];
  const all = new Map<string, Slot>(first.map((each) => [each.key, { ...each, action: null }]));
  for (const each of now) all.set(each.key, each);
  return [...all.values()];
}

const TITLES: Readonly<Record<string, string>> = {
  timeout: 'Time out',
  flushed: 'Disk flushes',
  applied: 'Apply',
  snapshot: 'Continue snapshot',
  crash: 'Crash',
  restart: 'Restart',
  wipe: 'Restart without its disk',
  rot: 'Corrupt a record',
};

/** Present from the start, so that the layout does not shift when they are first needed. */
const ALWAYS = ['timeout', 'flushed', 'crash', 'restart'];
