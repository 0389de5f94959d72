/** Samples of every message and record, including edge cases. */
import type { CasMessage, CasRecord, CasVote } from '../../src/index.ts';

const member = { id: 'n1', incarnation: 1, address: '', since: 1 };
const founders = { era: 1, voters: [member], next: null, floor: null };
const ballot = { round: 5, incarnation: 1, boot: 2, id: 'n1' };
const later = { round: 300, incarnation: 2, boot: 1, id: 'n3' };
const moving = {
  era: 3,
  voters: [member],
  next: [member, { id: 'n2', incarnation: 2, address: 'tcp://b:1', since: 3 }],
  floor: later,
};
const value = Uint8Array.of(1, 2, 3);
const first: CasVote = { ballot, since: 5, value, earlier: [], forgotten: null };
const changed: CasVote = {
  ballot: later,
  since: 290,
  value: new Uint8Array(0),
  earlier: [
    { ballot, since: 3 },
    { ballot: { ...ballot, round: 2, id: 'n2' }, since: 2 },
  ],
  forgotten: { ...ballot, round: 1 },
};
const deleted: CasVote = { ...first, value: null };

export const MESSAGES: Readonly<Record<string, CasMessage>> = {
  nothing: { parts: [] },
  prepare: { parts: [{ type: 'prepare', key: 'a', ballot }] },
  'promise without a vote': { parts: [{ type: 'promise', key: 'a', ballot, vote: null, floor: null }] },
  'promise of a dropped key': { parts: [{ type: 'promise', key: 'a', ballot: later, vote: null, floor: ballot }] },
  'promise with a vote': { parts: [{ type: 'promise', key: 'ä', ballot: later, vote: first, floor: null }] },
  accept: { parts: [{ type: 'accept', key: 'a', vote: changed }] },
  'accept of no value': { parts: [{ type: 'accept', key: 'a', vote: deleted }] },
  accepted: { parts: [{ type: 'accepted', key: 'a', ballot }] },
  refused: { parts: [{ type: 'refused', key: 'a', ballot, promised: later }] },
  forget: { parts: [{ type: 'forget', key: 'a', ballot }] },
  'a key that is carried over': { era: 2, parts: [{ type: 'carried', key: 'a' }] },
  'greeting of a new node': { mark: 0, era: 0, parts: [{ type: 'greeting', key: '' }] },
  members: { era: 3, parts: [{ type: 'members', key: '', members: moving }] },
  adopted: { parts: [{ type: 'adopted', key: '', incarnation: 2, hasCarried: true, floor: ballot }] },
  'prepare, by software that reads version 3': { reads: 3, parts: [{ type: 'prepare', key: 'a', ballot }] },
  'several keys': {
    parts: [
      { type: 'prepare', key: 'a', ballot },
      { type: 'accepted', key: 'b', ballot: later },
    ],
  },
};

const RECORD = {
  identity: {
    type: 'identity',
    identity: { cluster: 'frozen', group: 0, id: 'n1', incarnation: 1 },
    mark: 0xfedcba98,
    members: founders,
  },
  promise: { type: 'promise', key: 'a', ballot },
  vote: { type: 'vote', key: 'a', vote: first },
  'vote that has come far': { type: 'vote', key: 'ä', vote: changed },
  'vote for no value': { type: 'vote', key: 'a', vote: deleted },
  dropped: { type: 'dropped', key: 'a', ballot },
  floor: { type: 'floor', ballot: later },
  forgot: { type: 'forgot' },
} as const satisfies Record<string, CasRecord>;

/** The records of one write per sample. */
export const RECORDS: Readonly<Record<string, readonly CasRecord[]>> = {
  ...Object.fromEntries(Object.entries(RECORD).map(([name, record]) => [name, [record]])),
  'all of them': Object.values(RECORD),
};
