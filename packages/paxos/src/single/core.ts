/**
 * The state machine of a single-decree Paxos node. Each role has its own file:
 *
 *     proposer.ts      runs ballots
 *     acceptor.ts      promises and votes
 *     learner.ts       learns the chosen value
 *     coordinator.ts   recovers from a collision in the fast round
 *     durability.ts    tracks durable and in-flight writes
 *
 * The instance determines a node's roles. Roles on the same node exchange the same messages as remote ones, but within
 * one step.
 *
 * `docs/decisions/0055-single-decree-paxos.md` has the reasons for the choices that the paper leaves open.
 */

import { unreachable } from '@dsys/codec';
import type { CoreOf, Input, Output, Rename } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import { onAccept, onPrepare, sendDurable } from './acceptor.ts';
import { maybeRecover } from './coordinator.ts';
import { onPersisted, onWriteRefused, persistChanges } from './durability.ts';
import { fingerprintState } from './fingerprint.ts';
import { learn, learnDeadline, onAccepted, onLearn, requestDecision, waitForDecision } from './learner.ts';
import type { PaxosMessage } from './message.ts';
import { onPromise, onRefused, propose, startBallot, takeOver } from './proposer.ts';
import type { Outputs, PaxosState } from './state.ts';
import type { PaxosTypes } from './types.ts';
import { applyWriteVersion, recordPeerVersion } from './version.ts';

/**
 * The deterministic state machine of a single-decree Paxos node. It does no I/O. Created by `recover` on the protocol
 * that {@link paxos} returns.
 */
export class PaxosCore implements CoreOf<PaxosTypes> {
  private readonly s: PaxosState;

  /** @internal */
  constructor(state: PaxosState) {
    this.s = state;
  }

  step(input: Input<PaxosTypes>, now: number): Output<PaxosTypes>[] {
    const { s } = this;
    const out: Outputs = [];
    handleInput(s, input, now, out);
    const outside = deliverToSelf(s, out);
    persistChanges(s, outside);
    applyWriteVersion(s, outside);
    return outside;
  }

  deadline(): number | null {
    const { attempt, retryAt, writeAgainAt } = this.s;
    const times = [attempt === null ? null : retryAt, writeAgainAt, learnDeadline(this.s)];
    return times.reduce((earliest, at) => (earliest === null || (at !== null && at < earliest) ? at : earliest), null);
  }

  /**
   * The complete state, for monitors and visualizations. Read-only.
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

function handleInput(s: PaxosState, input: Input<PaxosTypes>, now: number, out: Outputs): void {
  switch (input.type) {
    case 'receive':
      recordPeerVersion(s, input.from, input.message);
      return receive(s, input.from, input.message, out);
    case 'propose':
      return propose(s, input.commands, now, out);
    case 'learn':
      return waitForDecision(s, input.ref, now, out);
    case 'timeout':
      return onTimeout(s, now, out);
    case 'persisted':
      if (onPersisted(s, input.id, input.position) && s.saved.chosen === null) sendDurable(s, out);
      return;
    case 'refused':
      return onWriteRefused(s, input.id, now);
    default: // This protocol has no state machine or snapshots.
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
  if (s.attempt !== null && now >= s.retryAt) startBallot(s, now, out);
  const at = learnDeadline(s);
  if (at === null || now < at) return;
  takeOver(s, now, out);
  requestDecision(s, now, out);
}

/** Delivers messages addressed to this node within the same step, and returns the remaining outputs. */
function deliverToSelf(s: PaxosState, outputs: Outputs): Outputs {
  const outside: Outputs = [];
  // Handling a message can append to `outputs` during the iteration.
  for (const output of outputs) {
    if (output.type !== 'send') {
      outside.push(output);
      continue;
    }
    const to = (output.to as readonly NodeId[]).filter((id) => id !== s.id);
    if (to.length > 0) outside.push({ ...output, to });
    if (to.length < output.to.length) receive(s, s.id, output.message, outputs);
  }
  return outside;
}
