/**
 * Frames that can't matter any more, for exploration on a network that only grows: each that stays on its way doubles what
 * there is to visit. A frame is dead if it would change nothing, now and ever after, also when its receiver crashes; so all
 * is judged by what is durable there.
 */
import type { Frame, World } from '@dsys/sim';
import { compareBallots, type PaxosMessage, type PaxosState, type PaxosTypes } from '../src/index.js';
import { stateOf } from './instance.js';

export interface LettersOptions {
  /** Some node may yet lose what is not on its disk. */
  readonly mayCrash: boolean;
  /** Proposers may yet begin a ballot above those that they hear of. */
  readonly mayRetry: boolean;
}

/** Takes them out. */
export function dropDeadLetters<Op>(world: World<PaxosTypes, Op>, options: LettersOptions): void {
  const stateAt = (id: string) => stateOf(world.nodes.get(id)!.executor!.core);
  for (const frame of world.network.inOrder()) {
    const message = messageIn(world, frame);
    if (isDead(message, frame.from, stateAt(frame.to), stateAt(frame.from), options)) world.network.drop(frame.id);
  }
}

function isDead(
  message: PaxosMessage,
  from: string,
  to: Readonly<PaxosState>,
  sender: Readonly<PaxosState>,
  { mayCrash, mayRetry }: LettersOptions,
): boolean {
  const { promised, vote } = to.durable;
  const { chosen } = mayCrash ? to.durable : to.saved;
  const isSenderDecided = (mayCrash ? sender.durable : sender.saved).chosen !== null;
  const isRequest = message.type === 'prepare' || message.type === 'accept' || message.type === 'learn';
  // Requests are answered with the decision, which is of use to senders without it.
  if (chosen !== null) return !isRequest || isSenderDecided;
  switch (message.type) {
    case 'prepare':
    case 'accept': {
      if (promised === null) return false;
      const order = compareBallots(message.ballot, promised);
      if (order < 0) return !mayRetry;
      // Answered: the answer is on its way, or has come.
      return order === 0 && (message.type === 'prepare' || vote?.ballot === promised);
    }
    case 'promise':
      return (
        to.attempt === null || to.attempt.value !== null || compareBallots(message.ballot, to.attempt.ballot) !== 0
      );
    case 'refused':
      return !mayRetry;
    case 'accepted': {
      const known = to.votes.get(from);
      return !mayCrash && known !== undefined && compareBallots(message.ballot, known.ballot) <= 0;
    }
    default:
      return false;
  }
}

/** Frames of all forks share their bytes. */
const READ = /* @__PURE__ */ new WeakMap<Uint8Array, PaxosMessage>();

function messageIn<Op>(world: World<PaxosTypes, Op>, { bytes }: Frame): PaxosMessage {
  let message = READ.get(bytes);
  if (message === undefined) {
    message = world.system.protocol.decodeMessage(bytes);
    READ.set(bytes, message);
  }
  return message;
}
