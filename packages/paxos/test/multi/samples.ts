/** Samples of every message and record, with and without optional fields. Fixtures pin their encodings. */
import type {
  Ballot,
  ConfigurationEpoch,
  LogMember,
  LogMessage,
  LogMessageBody,
  LogRecord,
  SlotEntry,
} from '../../src/index.ts';
import { encodeChange } from '../../src/multi/codec/members.ts';
import { checkMembers } from '../../src/multi/membership/configuration.ts';

const ballot: Ballot = { round: 300, incarnation: 1, boot: 2, id: 'n1' };
const higher: Ballot = { round: 301, incarnation: 1, boot: 1, id: 'Zürich' };
const NOTHING = new Uint8Array(0);
const vote = (index: number, timeMs: number, of: Partial<SlotEntry> = {}): SlotEntry => ({
  index,
  ballot,
  origin: ballot,
  kind: 'command',
  timeMs,
  bytes: new Uint8Array([1, 2, 255]),
  ...of,
});
/** The second timestamp is lower than the first, as can happen after a recovery. */
const entries = [vote(8, 500), vote(9, 120), vote(10, 120, { kind: 'noop', bytes: NOTHING }), vote(11, 70_000)];
const again = [
  vote(12, 500, { ballot: higher }),
  vote(13, 501, { ballot: higher, origin: higher, kind: 'noop', bytes: NOTHING }),
  vote(14, 502, { ballot: higher, kind: 'noop', bytes: NOTHING }),
];
const member = (id: string, incarnation = 1): LogMember => ({
  id,
  incarnation,
  since: incarnation - 1,
  address: `${id}:7000`,
});
const founders = checkMembers({ voters: [member('n1'), member('n2'), member('n3')] }).members;
const four = ['n1', 'n2', 'n3', 'n4'];
const counted = (needed: number) => ({ kind: 'counted', members: four, needed }) as const;
const later = checkMembers({
  voters: four.map((id) => member(id, 2)),
  learners: [member('n5')],
  quorums: { phase1: counted(3), phase2: counted(2) },
}).members;
const change = encodeChange({ from: 300, members: later });
const eras: ConfigurationEpoch[] = [
  { from: 1, index: 0, members: founders },
  { from: 300, index: 5, members: later },
];
const snapshot = { name: 'taken-7-1-1', index: 7, term: 1, timeMs: 400, bytes: 301, checksum: 'c0ffee', eras };

const SAID: Record<string, LogMessageBody> = {
  prepare: { type: 'prepare', ballot, first: 8, newest: 3, reads: 2 },
  'promise without votes': { type: 'promise', ballot: higher, first: 8, votes: [], next: null, chosenIndex: 7 },
  'promise with a hole, and two ballots': {
    type: 'promise',
    ballot: higher,
    first: 8,
    votes: [entries[0]!, ...entries.slice(2), ...again],
    next: 300,
    chosenIndex: 0,
  },
  behind: { type: 'behind', ballot },
  accept: { type: 'accept', ballot, round: 4, chosenIndex: 7, first: 8, entries, founders: null, readable: 2 },
  'accept of recovered slots': {
    type: 'accept',
    ballot: higher,
    round: 0,
    chosenIndex: 11,
    first: 12,
    entries: again,
    founders: null,
    readable: 1,
  },
  heartbeat: { type: 'accept', ballot, round: 5, chosenIndex: 11, first: 12, entries: [], founders: null, readable: 2 },
  'the first message of a log': {
    type: 'accept',
    ballot,
    round: 1,
    chosenIndex: 0,
    first: 1,
    entries: [],
    founders,
    readable: 1,
  },
  'accept of new members': {
    type: 'accept',
    ballot: higher,
    round: 2,
    chosenIndex: 11,
    first: 12,
    entries: [
      vote(12, 3, { ballot: higher, origin: higher, kind: 'members', bytes: change }),
      {
        ...vote(13, 4, { ballot: higher, kind: 'members', bytes: change }),
      },
    ],
    founders: null,
    readable: 1,
  },
  accepted: {
    type: 'accepted',
    ballot,
    round: 4,
    index: 300,
    missing: 0,
    inForce: 1,
    snapshotIndex: 0,
    offset: 0,
    reads: 1,
  },
  'accepted with a hole, by a follower': {
    type: 'accepted',
    ballot,
    round: 4,
    index: 7,
    missing: 8,
    inForce: 300,
    snapshotIndex: 100,
    offset: 1000,
    reads: 2,
  },
  refused: { type: 'refused', ballot, promised: higher },
  chunk: { type: 'chunk', ballot, round: 1, snapshot, offset: 300, bytes: new Uint8Array([9]) },
  readIndex: { type: 'readIndex', boot: 2, number: 300 },
  readable: { type: 'readable', ballot, incarnation: 3, boot: 2, number: 300, index: 11 },
  handOver: { type: 'handOver', ballot, chosenIndex: 300, to: 'Zürich' },
};

export const MESSAGES: Record<string, LogMessage> = Object.fromEntries(
  Object.entries(SAID).map(([name, said], i) => [name, { mark: i % 2 === 0 ? 0xdeadbeef : 0, disk: 1 + i, ...said }]),
);

export const RECORDS: Record<string, LogRecord> = {
  identity: {
    type: 'identity',
    identity: { cluster: 'orders', group: 0, id: 'n1', incarnation: 1 },
    since: 0,
    mark: 0xdeadbeef,
    founders,
  },
  'identity of a node that joins': {
    type: 'identity',
    identity: { cluster: 'orders', group: 0, id: 'n1', incarnation: 1 },
    since: 300,
    mark: 0,
    founders: null,
  },
  promise: { type: 'promise', ballot },
  votes: { type: 'votes', chosenIndex: 7, entries },
  'recovered votes': { type: 'votes', chosenIndex: 0, entries: again },
  snapshot: { type: 'snapshot', snapshot },
  chosen: { type: 'chosen', index: 300 },
};
