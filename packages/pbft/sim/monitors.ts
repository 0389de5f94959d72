/** The invariants of PBFT, checked on the honest replicas. */

import { PersistentArray } from '@dsys/scenario-kit/systems';
import type { Monitor, Report, WorldEvent } from '@dsys/sim';
import type { PbftCore, PbftEntry, PbftMessage, PbftRecord, PbftState, PbftTypes } from '../src/index.ts';

type Event = WorldEvent<PbftTypes>;
type Stepped = Extract<Event, { type: 'stepped' }>;

export const stateOf = (core: unknown): Readonly<PbftState> => (core as PbftCore).state;

/** Safety (PBFT §3): honest replicas execute the same sequence of batches, without gaps. */
export const oneOrder = (honest: readonly string[]): Monitor<PbftTypes, PersistentArray<Executed>> => ({
  name: 'honest replicas execute the same requests in the same order',
  init: new PersistentArray(),
  only: ['apply', 'install'],
  sometimes: ['a slot is executed', 'a state is installed'],
  observe(order, event, report) {
    if (event.type !== 'stepped' || !honest.includes(event.node)) return order;
    let after = order;
    for (const output of event.outputs) {
      if (output.type === 'install') report.sometimes('a state is installed');
      if (output.type !== 'apply') continue;
      const sequence = output.index / 1_024;
      const entries = output.entries as Executed;
      const known = after.get(sequence);
      if (known === undefined) {
        report.sometimes('a slot is executed');
        after = after.set(sequence, entries);
      } else if (!isSame(known, entries))
        report.broken(
          `${event.node} executes [${textOf(entries)}] in slot ${sequence}; another replica has executed [${textOf(known)}].`,
        );
    }
    return after;
  },
  fingerprint: (order) => JSON.stringify(Array.from(order.entries(), ([sequence, batch]) => [sequence, textOf(batch)])),
});

type Executed = readonly PbftEntry[];

const textOf = (entries: Executed): string =>
  entries.map(({ client, timestamp, bytes }) => `${client} ${timestamp} ${bytes.join('.')}`).join(', ');

function isSame(a: Executed, b: Executed): boolean {
  if (a.length !== b.length) return false;
  for (let i = 0; i < a.length; i++) {
    const [one, other] = [a[i]!, b[i]!];
    if (one.client !== other.client || one.timestamp !== other.timestamp) return false;
    if (one.bytes.length !== other.bytes.length) return false;
    for (let k = 0; k < one.bytes.length; k++) if (one.bytes[k] !== other.bytes[k]) return false;
  }
  return true;
}

/** A statement in a record or message. Statements about a view have no slot or digest. */
interface Claim {
  readonly type: 'proposal' | 'prepared' | 'view' | 'newView' | 'finalSnapshot';
  readonly epoch: number;
  readonly view: number;
  readonly sequence: number;
  readonly digest: string;
}

/** A linked list of durable statements, newest first, because most lookups are for the newest. */
interface Durable extends Claim {
  readonly before: Durable | null;
}

/** A replica's durable statements and its writes in flight. */
interface Memory {
  readonly durable: Durable | null;
  readonly writes: readonly { readonly id: number; readonly writes: readonly PbftRecord[] }[];
}

const NOTHING: Memory = { durable: null, writes: [] };

/**
 * Checks that statements are persisted before they are sent. It tracks each honest replica's writes itself, instead of
 * trusting the core's state.
 */
export const persistBeforeSend = (honest: readonly string[]): Monitor<PbftTypes, readonly Memory[]> => ({
  name: 'a claim is on the disk before a replica makes it',
  init: honest.map(() => NOTHING),
  only: ['crashed', 'recover', 'persisted', 'refused', 'persist', 'send'],
  observe(memories, event, report) {
    if (event.type !== 'crashed' && event.type !== 'stepped') return memories;
    const place = honest.indexOf(event.node);
    if (place === -1) return memories;
    const before = memories[place]!;
    const after = event.type === 'crashed' ? { ...before, writes: [] } : follow(before, event, report);
    if (after === before) return memories;
    const all = memories.slice();
    all[place] = after;
    return all;
  },
  fingerprint: () => '', // Derived from the disks and the writes in flight.
});

function follow(before: Memory, { node, core, input, outputs }: Stepped, report: Report): Memory {
  let { durable, writes } = before;
  // Part of an unacknowledged flush may survive a crash, so everything that the replica has recovered counts as
  // durable.
  if (input === null) {
    durable = claimsIn(stateOf(core), durable);
    writes = [];
  } else if (input.type === 'persisted')
    while (writes.length > 0 && writes[0]!.id <= input.id) {
      for (const record of writes[0]!.writes) durable = withRecord(record, durable);
      writes = writes.slice(1);
    }
  else if (input.type === 'refused') writes = writes.filter(({ id }) => id < input.id);
  for (const output of outputs) {
    if (output.type === 'persist') writes = [...writes, output];
    else if (output.type === 'send') {
      const claim = claimOfMessage(stateOf(core).replica, output.message);
      if (claim !== null && !isAmong(durable, claim))
        report.broken(`${node} says "${shown(claim)}" before it is on its disk.`);
    }
  }
  return durable === before.durable && writes === before.writes ? before : { durable, writes };
}

function isAmong(durable: Durable | null, { type, epoch, view, sequence, digest }: Claim): boolean {
  for (let each = durable; each !== null; each = each.before)
    if (
      each.sequence === sequence &&
      each.type === type &&
      each.view === view &&
      each.digest === digest &&
      each.epoch === epoch
    )
      return true;
  return false;
}

const shown = ({ type, view, sequence, digest }: Claim): string =>
  digest === '' ? `${type} ${view}` : `${type} ${view} ${sequence} ${digest}`;

const ofSlot = (
  type: 'proposal' | 'prepared' | 'finalSnapshot',
  epoch: number,
  { view = 0, sequence, digest }: { readonly view?: number; readonly sequence: number; readonly digest: string },
  before: Durable | null,
): Durable => ({ type, epoch, view, sequence, digest, before });

const ofView = (type: 'view' | 'newView', epoch: number, view: number, before: Durable | null): Durable => ({
  type,
  epoch,
  view,
  sequence: 0,
  digest: '',
  before,
});

/** Returns the statements in a recovered replica's state. */
function claimsIn(
  { cluster, slots, durableView, newView }: Readonly<PbftState>,
  before: Durable | null,
): Durable | null {
  const { epoch } = cluster;
  let claims = ofView('view', epoch, durableView, before);
  if (newView !== null) claims = ofView('newView', epoch, newView.view, claims);
  for (const { proposal, isProposalDurable, prepared } of slots.values()) {
    if (proposal !== null && isProposalDurable) claims = ofSlot('proposal', epoch, proposal, claims);
    if (prepared !== null) claims = ofSlot('prepared', epoch, prepared, claims);
  }
  return claims;
}

function withRecord(record: PbftRecord, before: Durable | null): Durable | null {
  const { epoch = 0 } = record;
  switch (record.type) {
    case 'proposal':
      return ofSlot('proposal', epoch, record.vote, before);
    case 'prepared':
      return ofSlot('prepared', epoch, record.certificate, before);
    case 'view':
      return ofView('view', epoch, record.view, before);
    case 'newView':
      return ofView('newView', epoch, record.newView.view, before);
    case 'finalSnapshot':
      return ofSlot('finalSnapshot', epoch, record.checkpoint, before);
    default:
      return before;
  }
}

/** Returns the sender's own statement in a message, or null if there is none. */
function claimOfMessage(replica: number, message: PbftMessage): Claim | null {
  const { epoch = 0 } = message;
  switch (message.type) {
    case 'prePrepare':
    case 'vouchedPrePrepare':
    case 'prepare':
    case 'commit':
      if (message.vote.replica !== replica) return null;
      return ofSlot(message.type === 'commit' ? 'prepared' : 'proposal', epoch, message.vote, null);
    case 'viewChange':
      return message.viewChange.replica === replica ? ofView('view', epoch, message.viewChange.view, null) : null;
    case 'newView':
      return ofView('newView', epoch, message.newView.view, null);
    case 'finalCheckpoint':
      return ofSlot('finalSnapshot', epoch, message.checkpoint, null);
    default:
      return null;
  }
}

/** Coverage assertions: rare events that the runs must reach for a pass to be meaningful. */
export const coverage = (honest: readonly string[]): Monitor<PbftTypes, null> => ({
  name: 'sightings',
  init: null,
  only: ['event', 'persist'],
  sometimes: ['a view begins', 'a checkpoint is stable', 'a new view proposes a slot again'],
  observe(_, event, report) {
    if (event.type !== 'stepped' || !honest.includes(event.node)) return null;
    for (const output of event.outputs) {
      if (output.type === 'event' && output.event.type === 'view') {
        report.sometimes('a view begins');
        if (stateOf(event.core).newView!.proposals.length > 0) report.sometimes('a new view proposes a slot again');
      }
      if (output.type === 'persist' && output.writes.some(({ type }) => type === 'stable'))
        report.sometimes('a checkpoint is stable');
    }
    return null;
  },
});
