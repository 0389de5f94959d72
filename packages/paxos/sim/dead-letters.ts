/**
 * State-space reduction for model checking. Every frame left in the network doubles the number of states, so dead
 * frames are removed. A frame is dead if it can never have an effect, even after its receiver crashes. The test
 * therefore uses only the receiver's durable state.
 */
import type { Frame, World } from '@dsys/sim';
import { compareBallots, type PaxosMessage, type PaxosState, type PaxosTypes } from '../src/index.ts';
import { stateOf } from './instance.ts';

export interface LettersOptions {
  /** Whether a node can still crash and lose non-durable state. */
  readonly mayCrash: boolean;
  /** Whether proposers can still start higher ballots. */
  readonly mayRetry: boolean;
}

/** Removes all dead frames from the network. */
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
  // A request triggers a response with the decision, which matters to a sender that does not know it.
  if (chosen !== null) return !isRequest || isSenderDecided;
  switch (message.type) {
    case 'prepare':
    case 'accept': {
      if (promised === null) return false;
      const order = compareBallots(message.ballot, promised);
      if (order < 0) return !mayRetry;
      // The response is already in flight or delivered.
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

/** Decoding cache. Forked states share frame bytes. */
const READ = /* @__PURE__ */ new WeakMap<Uint8Array, PaxosMessage>();

function messageIn<Op>(world: World<PaxosTypes, Op>, { bytes }: Frame): PaxosMessage {
  let message = READ.get(bytes);
  if (message === undefined) {
    message = world.system.protocol.decodeMessage(bytes);
    READ.set(bytes, message);
  }
  return message;
}
