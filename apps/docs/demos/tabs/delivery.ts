/** At-most-once delivery between two nodes. Each state is the result of replaying the actions on a `memoryNetwork`. */
import { memoryNetwork, type SendResult } from '@dsys/transport';
import { digestOf } from '../kit/digest.ts';
import { plural } from '../kit/format.ts';
import { oneOf } from '../kit/read.ts';
import type { Demo } from '../kit/run.ts';

export const QUEUE_FRAMES = 4;
/** A frame's number must fit its one byte, and its box in the picture. */
const MAX_FRAMES = 99;
const ACTIONS = ['send', 'deliver', 'cut', 'reconnect'] as const;
export type Action = (typeof ACTIONS)[number];

export interface State {
  readonly actions: readonly Action[];
  readonly isConnected: boolean;
  /** The result of each `send`. Frames are numbered from 1. */
  readonly results: readonly SendResult[];
  readonly waiting: readonly number[];
  readonly received: readonly number[];
}

function replay(actions: readonly Action[]): State {
  const network = memoryNetwork({ delivery: 'manual', maxQueueFrames: QUEUE_FRAMES });
  const a = network.join('A');
  const results: SendResult[] = [];
  const received: number[] = [];
  network.join('B').receive((_, frame) => received.push(frame[0]!));
  for (const action of actions) {
    if (action === 'send') results.push(a.send('B', Uint8Array.of(results.length + 1)));
    else if (action === 'deliver') network.deliver({ limit: 1 });
    else if (action === 'cut') network.cut('A', 'B');
    else network.heal();
  }
  const isConnected = actions.lastIndexOf('cut') <= actions.lastIndexOf('reconnect');
  return { actions, isConnected, results, received, waiting: network.waiting().map(({ frame }) => frame[0]!) };
}

/** Returns what has become of a frame. */
export function outcomeOf(
  { results, waiting, received }: State,
  frame: number,
): 'arrived' | 'waiting' | 'refused' | 'lost' {
  if (received.includes(frame)) return 'arrived';
  if (waiting.includes(frame)) return 'waiting';
  return results[frame - 1] === 'queued' ? 'lost' : 'refused';
}

const hasLoss = (state: State): boolean => state.results.some((_, i) => outcomeOf(state, i + 1) === 'lost');

function narrate({ waiting }: State, action: Action, after: State): string {
  const frame = after.results.length;
  switch (action) {
    case 'send':
      if (!after.isConnected)
        return `There is no connection, so frame ${frame} is lost. send() still returns “queued”.`;
      if (outcomeOf(after, frame) === 'refused')
        return `The queue has no room for frame ${frame}, so send() returns “full”.`;
      return `send() returns “queued”. Frame ${frame} has not arrived yet.`;
    case 'deliver':
      return `B receives frame ${waiting[0]}. A gets no receipt.`;
    case 'cut':
      if (waiting.length === 0) return 'The connection breaks. The queue was empty, so nothing is lost yet.';
      return `The connection breaks, and ${plural(waiting.length, 'the queued frame is', `the ${waiting.length} queued frames are`)} lost.`;
    case 'reconnect':
      return `The nodes are connected again.${hasLoss(after) ? ' The lost frames are not resent.' : ''}`;
  }
}

export const deliveryDemo: Demo<null, Action, State> = {
  name: 'delivery',
  version: 1,
  defaults: null,
  start: () => replay([]),
  step(state, action) {
    if (action === 'deliver' && state.waiting.length === 0)
      throw new RangeError('The queue is empty, so there is nothing to deliver.');
    if (action === 'send' && state.results.length === MAX_FRAMES)
      throw new RangeError(`The demo has ${MAX_FRAMES} frames. Press Reset.`);
    return replay([...state.actions, action]);
  },
  label: (action) => action,
  narrate,
  intro: () => 'A and B are connected. Send a frame, and then deliver it.',
  goals: [
    {
      id: 'lost',
      title: 'Lose a frame for which send() returned “queued”.',
      hint: 'Cut the connection while a frame is waiting.',
      reachedBy: (_before, _action, after) => hasLoss(after),
    },
    {
      id: 'gap',
      title: 'Make B receive a frame without the one before it.',
      hint: 'Lose a frame and reconnect. Then send and deliver another.',
      reachedBy: (_before, _action, { received }) => received.some((frame, i) => frame !== i + 1),
    },
    {
      id: 'full',
      title: 'Make send() refuse a frame.',
      hint: `Send ${QUEUE_FRAMES + 1} frames without delivering any.`,
      reachedBy: (_before, _action, { results }) => results.includes('full'),
    },
  ],
  digest: digestOf,
  readOptions: () => null,
  readAction: (value) => oneOf('A step', value, ACTIONS),
};
