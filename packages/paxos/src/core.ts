/**
 * A node of one Paxos instance. Its parts are in files of their own:
 *
 *     proposer.ts      gets a value chosen
 *     acceptor.ts      promises and votes
 *     learner.ts       finds out what was chosen
 *     coordinator.ts   settles a collision in the fast round
 *     durability.ts    what is on disk, and on its way there
 *
 * Which parts a node plays says the instance. The parts of one node talk as those of different nodes do, with the same
 * messages; only that these need no network.
 */
import { unreachable } from '@dsys/codec';
import type { CoreOf, Input, Output, Rename } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import { answer, onAccept, onPrepare } from './acceptor.js';
import { maybeRecover } from './coordinator.js';
import { onPersisted, onWriteRefused, persistChanges } from './durability.js';
import { fingerprintState } from './fingerprint.js';
import { askForDecision, learn, learnDeadline, onAccepted, onLearn, waitForDecision } from './learner.js';
import type { PaxosMessage } from './message.js';
import { beginBallot, onPromise, onRefused, propose, takeOver } from './proposer.js';
import type { Outputs, PaxosState } from './state.js';
import type { PaxosTypes } from './types.js';
import { hearVersion, speakInVersion } from './version.js';

/** See the top of `core.ts`. Made by the protocol's `recover`. */
export class PaxosCore implements CoreOf<PaxosTypes> {
  private readonly s: PaxosState;

  /** @internal */
  constructor(state: PaxosState) {
    this.s = state;
  }

  step(input: Input<PaxosTypes>, now: number): Output<PaxosTypes>[] {
    const { s } = this;
    const out: Outputs = [];
    take(s, input, now, out);
    const outside = hearOneself(s, out);
    persistChanges(s, outside);
    speakInVersion(s, outside);
    return outside;
  }

  deadline(): number | null {
    const { attempt, retryAt, writeAgainAt } = this.s;
    const times = [attempt === null ? null : retryAt, writeAgainAt, learnDeadline(this.s)];
    return times.reduce((least, at) => (least === null || (at !== null && at < least) ? at : least), null);
  }

  /**
   * All of it, to be looked at: by monitors, and by whoever draws it.
   *
   * @internal
   */
  get state(): Readonly<PaxosState> {
    return this.s;
  }

  clone(): this {
    return new PaxosCore({ ...this.s, random: { ...this.s.random } }) as this;
  }

  fingerprint(now: number, rename?: Rename): string {
    return fingerprintState(this.s, now, rename);
  }
}

function take(s: PaxosState, input: Input<PaxosTypes>, now: number, out: Outputs): void {
  switch (input.type) {
    case 'receive':
      hearVersion(s, input.from, input.message);
      return receive(s, input.from, input.message, out);
    case 'propose':
      return propose(s, input.commands, now, out);
    case 'learn':
      return waitForDecision(s, input.ref, now, out);
    case 'timeout':
      return onTimeout(s, now, out);
    case 'persisted':
      if (onPersisted(s, input.id, input.position) && s.saved.chosen === null) answer(s, out);
      return;
    case 'refused':
      return onWriteRefused(s, input.id, now);
    default: // There is no state machine, and there are no snapshots.
      return;
  }
}

function receive(s: PaxosState, from: NodeId, message: PaxosMessage, out: Outputs): void {
  switch (message.type) {
    case 'prepare':
      return onPrepare(s, from, message.ballot, out);
    case 'accept':
      return onAccept(s, from, { ballot: message.ballot, value: message.value }, out);
    case 'promise':
      return onPromise(s, from, message.ballot, message.vote, out);
    case 'refused':
      return onRefused(s, message.promised);
    case 'accepted':
      onAccepted(s, from, { ballot: message.ballot, value: message.value }, out);
      return maybeRecover(s);
    case 'chosen':
      return learn(s, message.value, out);
    case 'learn':
      return onLearn(s, from, out);
    default:
      return unreachable(message);
  }
}

function onTimeout(s: PaxosState, now: number, out: Outputs): void {
  if (s.writeAgainAt !== null && now >= s.writeAgainAt) s.writeAgainAt = null;
  if (s.attempt !== null && now >= s.retryAt) beginBallot(s, now, out);
  const at = learnDeadline(s);
  if (at === null || now < at) return;
  takeOver(s, now, out);
  askForDecision(s, now, out);
}

/** Takes out what this node has said to itself, and lets it hear that in the same step. */
function hearOneself(s: PaxosState, said: Outputs): Outputs {
  const outside: Outputs = [];
  // Hearing a message may make the node say more: `said` grows meanwhile.
  for (const output of said) {
    if (output.type !== 'send') {
      outside.push(output);
      continue;
    }
    const to = (output.to as readonly NodeId[]).filter((id) => id !== s.id);
    if (to.length > 0) outside.push({ ...output, to });
    if (to.length < output.to.length) receive(s, s.id, output.message, said);
  }
  return outside;
}
