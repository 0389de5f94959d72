/** Samples of every message and record, with and without optional fields. Fixtures pin their encodings. */
import type { Ballot, PaxosMessage, PaxosRecord, Vote } from '../src/index.ts';

const ballot: Ballot = { round: 300, incarnation: 1, boot: 2, id: 'n1' };
const higher: Ballot = { round: 301, incarnation: 2, boot: 1, id: 'Zürich' };
const fast: Ballot = { round: 0, incarnation: 0, boot: 0, id: '' };
const recovery: Ballot = { round: 1, incarnation: 0, boot: 0, id: 'n1' };
const value = new Uint8Array([1, 2, 255]);
const vote: Vote = { ballot, value };

export const MESSAGES: Record<string, PaxosMessage> = {
  prepare: { type: 'prepare', ballot },
  'promise without a vote': { type: 'promise', ballot: higher, vote: null },
  'promise with a vote': { type: 'promise', ballot: higher, vote },
  accept: { type: 'accept', ballot, value },
  'accept in the fast round': { type: 'accept', ballot: fast, value: new Uint8Array(0) },
  'accept of the coordinator': { type: 'accept', ballot: recovery, value },
  accepted: { type: 'accepted', ballot, value },
  refused: { type: 'refused', ballot, promised: higher },
  chosen: { type: 'chosen', value },
  learn: { type: 'learn' },
  'learn, by software that reads version 3': { type: 'learn', reads: 3 },
};

export const RECORDS: Record<string, PaxosRecord> = {
  identity: {
    type: 'identity',
    identity: { cluster: 'leader of shard 7', group: 0, id: 'n1', incarnation: 1 },
    mark: 0xdeadbeef,
  },
  promise: { type: 'promise', ballot },
  vote: { type: 'vote', ballot, value },
  chosen: { type: 'chosen', value },
  forgot: { type: 'forgot' },
};
