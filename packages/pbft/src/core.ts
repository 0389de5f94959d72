/**
 * A replica. Its parts are in files of their own:
 *
 *     requests.ts      what waits, batches, and the patience with the primary
 *     normal-case.ts         PRE-PREPARE, PREPARE, COMMIT
 *     executing.ts     decisions go to the state machine
 *     view-change.ts   another primary
 *     checkpoints.ts   snapshots that a quorum has signed, and the end of the log behind them
 *     state-transfer.ts      the state for whoever is far behind
 *     catching-up.ts   what was lost is said again
 *     durability.ts    what is on disk, and on its way there
 *
 * The core holds no key and sees only messages whose signatures were verified.
 */
import { unreachable } from '@dsys/codec';
import type { CoreOf, Input, Output, Rename } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import { askOthers, onBatch, onFetchBatch, onStatus } from './catching-up.js';
import { goOnDigesting, onCheckpoint, onSnapshotted } from './checkpoints.js';
import { onPersisted, onWriteRefused, write } from './durability.js';
import { execute, onApplied } from './executing.js';
import { fingerprintState } from './fingerprint.js';
import type { PbftMessage } from './message.js';
import { advance, onCommit, onDecided, onPrePrepare, onPrepare, sayProposal } from './normal-case.js';
import { fillSlots, onRequests, propose, watchOldest } from './requests.js';
import { type Mark, othersOf, type PbftState } from './state.js';
import { onBaseDurable, onFetchState, onSnapshotWritten, onStable, onState, passOn } from './state-transfer.js';
import type { Outputs, PbftTypes } from './types.js';
import { onNewView, onViewChange, sayNewView, sayViewChange, startViewChange } from './view-change.js';

/** See the top of `core.ts`. Made by the protocol's `recover`. */
export class PbftCore implements CoreOf<PbftTypes> {
  private readonly s: PbftState;

  constructor(state: PbftState) {
    this.s = state;
  }

  step(input: Input<PbftTypes>, now: number): Output<PbftTypes>[] {
    const { s } = this;
    const out: Outputs = [];
    take(s, input, now, out);
    execute(s, now, out);
    fillSlots(s);
    watchOldest(s, now);
    write(s, now, out);
    return out;
  }

  deadline(): number | null {
    const { resendAt, viewChangeAt, writeAgainAt } = this.s;
    return Math.min(resendAt, viewChangeAt ?? Infinity, writeAgainAt ?? Infinity);
  }

  /** All of it, to be looked at: by monitors, and by whoever draws it. */
  get state(): Readonly<PbftState> {
    return this.s;
  }

  clone(): this {
    const { s } = this;
    const slots = new Map(
      Array.from(s.slots, ([sequence, slot]) => [
        sequence,
        { ...slot, prepares: [...slot.prepares], commits: [...slot.commits] },
      ]),
    );
    const copy: PbftState = {
      ...s,
      slots,
      viewChanges: [...s.viewChanges],
      answered: [...s.answered],
      waiting: new Map(s.waiting),
      open: new Map(s.open),
      queue: [...s.queue],
      answers: new Map(s.answers),
      checkpoints: new Map(Array.from(s.checkpoints, ([sequence, votes]) => [sequence, [...votes]])),
      toWrite: [...s.toWrite],
      toWriteLater: [...s.toWriteLater],
    };
    return new PbftCore(copy) as this;
  }

  fingerprint(now: number, _rename?: Rename): string {
    return fingerprintState(this.s, now);
  }
}

function take(s: PbftState, input: Input<PbftTypes>, now: number, out: Outputs): void {
  switch (input.type) {
    case 'receive':
      return receive(s, input.from, input.message, now, out);
    case 'propose':
      return propose(s, input.commands, now, out);
    case 'timeout':
      return onTimeout(s, now, out);
    case 'persisted':
      for (const mark of onPersisted(s, input.id, input.position)) sayWhatFollows(s, mark, now, out);
      return;
    case 'refused':
      return onWriteRefused(s, input.id, now);
    case 'applied':
      return onApplied(s, input.index, input.entries ?? [], input.results ?? [], out);
    case 'snapshotted':
      return onSnapshotted(s, input.name, input.info, out);
    case 'snapshotRead':
      goOnDigesting(s, input, out);
      return passOn(s, input, out);
    case 'snapshotWritten':
      return onSnapshotWritten(s, input, now, out);
    default:
      return unreachable(input);
  }
}

function receive(s: PbftState, from: NodeId, message: PbftMessage, now: number, out: Outputs): void {
  const replica = s.cluster.ids.indexOf(from);
  if (replica === -1 || replica === s.replica) return;
  switch (message.type) {
    case 'requests':
      return onRequests(s, replica, message.requests, now);
    case 'prePrepare':
      return onPrePrepare(s, message.vote, message.batch, out);
    case 'prepare':
      return onPrepare(s, message.vote, out);
    case 'commit':
      return onCommit(s, message.vote, out);
    case 'checkpoint':
      return onCheckpoint(s, message.checkpoint);
    case 'viewChange':
      return onViewChange(s, message.viewChange, now, out);
    case 'newView':
      return onNewView(s, message.newView, now, out);
    case 'status':
      return onStatus(s, replica, message, out);
    case 'decided':
      return onDecided(s, message.certificate, message.batch);
    case 'fetchBatch':
      return onFetchBatch(s, replica, message.sequence, message.digest, out);
    case 'batch':
      return onBatch(s, message.sequence, message.batch, out);
    case 'stable':
      return onStable(s, replica, message.stable, now, out);
    case 'fetchState':
      return onFetchState(s, replica, message, now, out);
    case 'state':
      return onState(s, replica, message, now, out);
    default:
      return unreachable(message);
  }
}

/** Only now is it on disk, and nobody can be told otherwise any more (B17). */
function sayWhatFollows(s: PbftState, mark: Mark, now: number, out: Outputs): void {
  switch (mark.type) {
    case 'view':
      return sayViewChange(s, now, out);
    case 'newView':
      return sayNewView(s, out);
    case 'proposal':
    case 'prepared': {
      const slot = s.slots.get(mark.sequence);
      if (slot === undefined) return;
      if (mark.type === 'proposal') sayProposal(s, slot, mark.view, othersOf(s), out);
      return advance(s, slot, out);
    }
    case 'base':
      return onBaseDurable(s, mark.base, out);
    default:
      return;
  }
}

function onTimeout(s: PbftState, now: number, out: Outputs): void {
  if (s.viewChangeAt !== null && now >= s.viewChangeAt) startViewChange(s, s.view + 1, out);
  if (now >= s.resendAt) askOthers(s, now, out);
}
