/** For every Multi-Paxos message, the variants that its receiver must ignore or reject. */
import { bytesOf, duplicate, type Row, snapshotInfo, type Table, testInvalidMessages } from '@dsys/scenario-kit';
import type { Ballot, LogMessage, MultiPaxosCoreOptions, MultiPaxosTypes } from '../../src/index.ts';
import { otherBallots } from '../ballot-rows.ts';
import { Harness } from './harness.ts';

type Rows = Record<string, Row<LogMessage, Harness>>;
type Of<Type> = Extract<LogMessage, { type: Type }>;

const FIVE = ['n1', 'n2', 'n3', 'n4', 'n5'];

/** Returns a function that calls `act` on a new cluster, in which n1 leads in round 2 and one command is chosen. */
const after =
  (act: (harness: Harness) => unknown, ids = FIVE.slice(0, 3), options: MultiPaxosCoreOptions = {}) =>
  (): Harness => {
    const harness = new Harness(ids, options);
    for (const leader of ['n3', 'n1']) {
      harness.elect(
        leader,
        ids.filter((id) => id !== leader),
      );
      harness.settle();
    }
    harness.propose('n1', 'a');
    harness.settle();
    harness.wake('n1');
    harness.settle();
    act(harness);
    return harness;
  };

/** Makes n2 a candidate after n1 has failed. */
function campaign(harness: Harness): void {
  harness.stop('n1');
  harness.campaign('n2');
}

/** Returns the header of a message from this node. */
const headerOf = (harness: Harness, id: string) => ({
  mark: harness.state(id).configurationHash,
  disk: harness.state(id).diskGeneration,
});

/** Queues a response from n3 to the ballot of the candidate n2. */
function respond(harness: Harness, fields: object): void {
  campaign(harness);
  const { ballot } = harness.state('n2').attempt!;
  harness.mail = [{ from: 'n3', to: 'n2', message: { ...headerOf(harness, 'n3'), ballot, ...fields } as LogMessage }];
}

/** Returns the chunk at this offset of an 8-byte snapshot from n1. */
function chunkAt(harness: Harness, offset: number): LogMessage {
  const { promised, epochs, leading } = harness.state('n1');
  const { name, bytes, checksum } = snapshotInfo('taken-9-1-1', bytesOf('12345678'));
  const snapshot = { name, bytes, checksum, index: 9, term: 1, timeMs: 0, eras: epochs };
  const head = { ...headerOf(harness, 'n1'), ballot: promised!, round: leading!.round };
  return { type: 'chunk', ...head, snapshot, offset, bytes: bytesOf('12345678'.slice(offset, offset + 2)) };
}

const HIGHER: Ballot = { round: 9, incarnation: 1, boot: 1, id: 'n3' };

const ANY: Rows = { 'the mark of another cluster': ({ mark }) => ({ mark: (mark ^ 1) >>> 0 }) };

/** Rows for a message from the leader n1 to n2. */
const FROM_LEADER: Rows = {
  ...ANY,
  'a sender that does not own the ballot': { from: 'n3' },
  'a lower ballot': (message) => ({ ballot: { ...(message as Of<'accept'>).ballot, round: 1 } }),
  'a receiver that has promised a higher ballot': (_, harness) => {
    harness.now += 300;
    const prepare = { type: 'prepare', ballot: HIGHER, first: 2, newest: 0, reads: 1 } as const;
    harness.inject({ from: 'n3', to: 'n2', message: { ...headerOf(harness, 'n3'), ...prepare } });
  },
};

/** Rows for a response to a ballot. */
const RESPONSE: Rows = { ...ANY, ...otherBallots() };

/** Returns an `accept` that has its entries at other slots. */
const atSlot = (first: number) => (message: LogMessage) => ({
  first,
  entries: (message as Of<'accept'>).entries.map((entry, i) => ({ ...entry, index: first + i })),
});

const tables: Table<LogMessage, Harness>[] = [
  {
    type: 'prepare',
    from: 'n2',
    to: 'n3',
    arrange: after(campaign, undefined, { leaseReads: { maxDriftPpm: 1_000 }, keepBytes: 0 }),
    mayChange: ['ballotRound'],
    rows: {
      ...ANY,
      'a sender that does not own the ballot': { from: 'n1' },
      'a lower ballot': (message) => ({ ballot: { ...(message as Of<'prepare'>).ballot, round: 1 } }),
      'a candidate that is not a member': { from: 'n9', ballot: { ...HIGHER, id: 'n9' } },
      'a disk that is not a member': ({ disk }) => ({ disk: disk + 1 }),
      'a duplicate before the promise is durable': duplicate,
      'a first slot that the receiver has compacted': (_, harness) => {
        harness.takeSnapshot('n3');
        return { first: 1 };
      },
      'a receiver that has a live leader': (_, harness) => {
        const { promised: ballot, chosenIndex, receivedRound: round } = harness.state('n3');
        const empty = { first: chosenIndex + 1, entries: [], founders: null, readable: 1 };
        const accept = { type: 'accept', ballot: ballot!, round, chosenIndex, ...empty } as const;
        harness.inject({ from: 'n1', to: 'n3', message: { ...headerOf(harness, 'n3'), ...accept } });
      },
      'a receiver that has just restarted and may have granted a lease': (_, harness) => harness.restart('n3'),
      'a receiver that campaigns with a higher ballot': (_, harness) => harness.campaign('n3'),
    },
  },
  {
    type: 'promise',
    from: 'n3',
    to: 'n2',
    arrange: after(campaign, FIVE),
    rows: {
      ...RESPONSE,
      'a page that was not requested': { first: 9 },
      'a sender that is not a member': { from: 'n9' },
      'a duplicate': duplicate,
      'another disk than on the previous page': (message, harness, valid) => {
        harness.inject({ ...valid, message: { ...message, next: 9 } as LogMessage });
        return { first: 9, disk: message.disk + 1 };
      },
      'a receiver that has restarted': (_, harness) => harness.restart('n2'),
    },
  },
  {
    type: 'promise',
    from: 'n3',
    to: 'n2',
    when: 'that completes a quorum',
    arrange: after(campaign),
    mayChange: ['attempt'],
    isRejection: (reply) => reply.type === 'prepare', // The request for the next page.
    rows: {
      'a disk that is not a member': ({ disk }) => ({ disk: disk + 1 }),
      'a page that is not the last': { next: 9 },
    },
  },
  {
    type: 'behind',
    from: 'n3',
    to: 'n2',
    arrange: after((harness) => respond(harness, { type: 'behind' }), FIVE),
    rows: {
      ...RESPONSE,
      'a sender that has already promised': (message, harness, valid) => {
        const promise = { type: 'promise', first: 2, votes: [], next: null, chosenIndex: 1 };
        harness.inject({ ...valid, message: { ...message, ...promise } as LogMessage });
      },
    },
  },
  {
    type: 'refused',
    from: 'n3',
    to: 'n2',
    arrange: after((harness) => respond(harness, { type: 'refused', promised: HIGHER })),
    rows: {
      ...RESPONSE,
      'a promise for the same ballot': (message) => ({ promised: (message as Of<'refused'>).ballot }),
      'a promise for a lower ballot': { promised: { ...HIGHER, round: 1 } },
      'a receiver that has restarted': (_, harness) => harness.restart('n2'),
    },
  },
  {
    type: 'accept',
    from: 'n1',
    to: 'n2',
    arrange: after((harness) => harness.propose('n1', 'b')),
    isRejection: (reply) => reply.type === 'accepted' && reply.index === 1,
    rows: {
      ...FROM_LEADER,
      'a lower ballot': (message) => {
        const ballot = { ...(message as Of<'accept'>).ballot, round: 1 };
        return {
          ballot,
          entries: (message as Of<'accept'>).entries.map((entry) => ({ ...entry, ballot, origin: ballot })),
        };
      },
      'a slot that is chosen': (message, harness) => ({
        ...atSlot(1)(message),
        entries: [harness.state('n1').log.at(1)!],
        founders: harness.state('n1').epochs[0]!.members,
      }),
      'a slot too far ahead': atSlot(2 ** 24),
      'a second value for a slot in the same ballot': (message, harness, valid) => {
        harness.inject(valid);
        return { entries: (message as Of<'accept'>).entries.map((entry) => ({ ...entry, bytes: bytesOf('c') })) };
      },
    },
  },
  {
    type: 'accepted',
    from: 'n2',
    to: 'n1',
    arrange: after((harness) => harness.propose('n1', 'b')),
    rows: {
      ...RESPONSE,
      'a sender that is not a member': { from: 'n9' },
      'a slot that was not proposed': { index: 3 },
      'a slot below the last acknowledged one': { index: 0 },
      'a round that has not started': (_, harness) => ({ round: harness.state('n1').leading!.round + 1 }),
      'a duplicate': duplicate,
      'an earlier disk of the sender': (message, harness, valid) =>
        void harness.inject({ ...valid, message: { ...message, disk: message.disk + 1, index: 0 } as LogMessage }),
      'a receiver that has restarted': (_, harness) => harness.restart('n1'),
    },
  },
  {
    type: 'accepted',
    from: 'n2',
    to: 'n1',
    when: 'that completes a quorum for a slot and a round',
    arrange: after((harness) => {
      harness.wake('n1');
      harness.propose('n1', 'b');
      harness.deliver({ to: 'n2' });
      harness.drop();
      harness.flush('n1');
    }),
    mayChange: ['peers'],
    rows: {
      'a disk that is not a member yet': (message, harness, valid) => {
        const disk = message.disk + 1;
        // The first response from a new disk makes the leader propose a configuration with it.
        harness.inject({
          ...valid,
          message: { ...message, disk, index: 1, round: harness.state('n1').leading!.quorumRound } as LogMessage,
        });
        return { disk };
      },
    },
  },
  {
    type: 'chunk',
    from: 'n1',
    to: 'n2',
    arrange: after((harness) => {
      harness.inject({ from: 'n1', to: 'n2', message: chunkAt(harness, 0) });
      harness.send('n1', 'n2', chunkAt(harness, 2));
    }),
    isRejection: (reply) => reply.type === 'accepted' && reply.index === 1 && reply.offset === 2,
    rows: {
      ...FROM_LEADER,
      'an earlier offset': { offset: 0 },
      'a later offset': { offset: 4 },
      'more bytes than the snapshot has': { bytes: new Uint8Array(7) },
      'a snapshot of chosen slots': (message) => ({ snapshot: { ...(message as Of<'chunk'>).snapshot, index: 1 } }),
      'an older snapshot': (message) => ({ snapshot: { ...(message as Of<'chunk'>).snapshot, index: 8 } }),
    },
  },
  {
    type: 'handOver',
    from: 'n1',
    to: 'n2',
    arrange: after((harness) => harness.transfer('n1', 'n2')),
    rows: { ...FROM_LEADER, ...otherBallots(), 'a duplicate': duplicate },
  },
  {
    type: 'readIndex',
    from: 'n2',
    to: 'n1',
    arrange: after((harness) => harness.read('n2')),
    rows: {
      ...ANY,
      'a duplicate': duplicate,
      'a receiver that has restarted': (_, harness) => harness.restart('n1'),
    },
  },
  {
    type: 'readIndex',
    from: 'n2',
    to: 'n1',
    arrange: after((harness) => harness.read('n2'), undefined, { readOverlapMs: null }),
    rows: {
      'without readOverlapMs, a later request while the round for the previous one is in flight': (
        _,
        harness,
        valid,
      ) => {
        harness.inject(valid);
        return { number: 2 };
      },
    },
  },
  {
    type: 'readable',
    from: 'n1',
    to: 'n2',
    arrange: after((harness) => {
      harness.read('n2');
      harness.settle();
      harness.read('n2');
    }),
    rows: {
      ...ANY,
      'another boot of the receiver': { boot: 2 },
      'another incarnation of the receiver': { incarnation: 2 },
      'the number of an earlier request': { number: 1 },
    },
  },
  {
    type: 'readable',
    from: 'n1',
    to: 'n2',
    when: 'that reports a chosen slot',
    arrange: after((harness) => {
      harness.propose('n1', 'b');
      harness.settle();
      const readable = { type: 'readable', incarnation: 1, boot: 1, number: 1, index: 2 } as const;
      harness.send('n1', 'n2', { ...headerOf(harness, 'n1'), ballot: harness.state('n1').promised!, ...readable });
    }),
    rows: otherBallots(),
  },
];

testInvalidMessages<MultiPaxosTypes, Harness>({
  declarations: new URL('../../src/multi/message.ts', import.meta.url),
  isRejection: ({ type }) => type === 'refused' || type === 'behind',
  tables,
  wrongNumbers: { tags: 'extended' },
});
