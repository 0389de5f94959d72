/** For every Raft message, the variants that its receiver must ignore or reject. */
import { duplicate, type Row, type Table, testInvalidMessages } from '@dsys/scenario-kit';
import type { RaftMessage, RaftOptions, RaftTypes } from '../src/index.ts';
import { Harness, members } from './harness.ts';
import { append, vote } from './message-builders.ts';

type Rows = Record<string, Row<RaftMessage, Harness>>;

/** All members are in their second incarnation, so that an earlier one exists. */
const incarnation = 2;

/** Returns a cluster in which n1 leads and all nodes have committed one command. */
function led(count = 3, options: Partial<RaftOptions> = {}): Harness {
  const voters = members(Array.from({ length: count }, (_, i) => `n${i + 1}/${incarnation}`).join(' '));
  const bootstrap = { voters, outgoing: null, learners: [] };
  const harness = new Harness(count, { bootstrap, incarnation, initialClusterUid: 111, ...options });
  harness.elect('n1');
  harness.propose('n1', 'a');
  harness.settle();
  harness.heartbeat('n1');
  return harness;
}

/** Returns a function that calls `act` on a new cluster that n1 leads. */
const after = (act: (harness: Harness) => unknown, count?: number, options?: Partial<RaftOptions>) => (): Harness => {
  const harness = led(count, options);
  act(harness);
  return harness;
};

/** Makes n2 start a pre-vote, after all nodes have lost contact with n1. */
const campaign = (harness: Harness) => harness.wake('n2', harness.now + 1000);

/** Delivers a heartbeat from n1 in the receiver's current term. */
function heartbeatTo(harness: Harness, to: string): void {
  const { term, log } = harness.state(to);
  const { round } = harness.state('n1');
  harness.inject({ from: 'n1', to, message: append(term, log.lastIndex, log.lastTerm, [], { incarnation, round }) });
}

/** Restarts a node after the corruption of its last entry. */
function corruptLog(harness: Harness, id: string): void {
  harness.damage(id, harness.state(id).log.lastIndex);
  harness.flush(id);
}

/** Makes n1 compact entries that n3 needs, and runs until n3 has stored the first chunk of the snapshot. */
const sendingSnapshot = after(
  (harness) => {
    harness.propose('n1', 'a long command');
    harness.settle(['n1', 'n2']);
    harness.step('n1', { type: 'takeSnapshot' });
    harness.flush('n1');
    harness.restart('n1'); // A running leader would keep the entries for n3.
    harness.elect('n1', ['n1', 'n2']);
    harness.wake('n1');
    harness.deliver(harness.runUntil({ to: 'n3', type: 'installSnapshot' }));
  },
  3,
  { keepBytes: 0, chunkBytes: 4 },
);

/** Makes n2 report its corrupted log to n1. */
const repairing = after((harness) => {
  corruptLog(harness, 'n2');
  harness.wake('n1');
});

const STALE: Rows = {
  'an earlier term': ({ term }) => ({ term: term - 1 }),
  'an earlier incarnation of the sender': { incarnation: 1 },
};

/** Rows for a response that counts toward a quorum. */
const RESPONSE: Rows = {
  ...STALE,
  'a later incarnation of the sender': { incarnation: 3 },
  'a sender that is not a member': { from: 'n9' },
};

/** Rows for a message that only a leader sends. The cluster's UID is in the high bits of `round`. */
const FROM_LEADER: Rows = {
  ...STALE,
  'the UID of another cluster': (message) => ({ round: (message as { round: number }).round + 2 ** 32 }),
};

/** Rows for a request for a vote or pre-vote (§5.4.1). */
const CANDIDATE: Rows = {
  ...STALE,
  'a shorter log': (_, harness) => ({ lastIndex: harness.state('n3').log.lastIndex - 1 }),
  'a longer log that ends in an earlier term': { lastIndex: 99, lastTerm: 1 },
  'a receiver that has a live leader': (_, harness) => heartbeatTo(harness, 'n3'),
  'a receiver with a corrupted log': (_, harness) => corruptLog(harness, 'n3'),
};

/** Rows for a response that names the request's incarnation and boot. */
const TO_THIS_BOOT: Rows = {
  ...STALE,
  'a sender that is not the leader': { from: 'n3' },
  'an earlier incarnation of the receiver': { asker: 1 },
  'an earlier boot of the receiver': (_, harness) => ({ boot: harness.state('n2').boot - 1 }),
  'a later boot of the receiver': (_, harness) => ({ boot: harness.state('n2').boot + 1 }),
};

const rejectedAt = (rejectedIndex: number) => ({
  result: { matched: false, rejectedIndex, conflictTerm: 1, conflictIndex: 1 },
});

const snapshotWith = (fields: object) => (message: RaftMessage) => ({
  snapshot: { ...(message as { snapshot: object }).snapshot, ...fields },
});

const tables: Table<RaftMessage, Harness>[] = [
  { type: 'preVote', from: 'n2', to: 'n3', arrange: after(campaign), rows: CANDIDATE },
  {
    type: 'preVoteResult',
    from: 'n3',
    to: 'n2',
    arrange: after(campaign, 5),
    rows: {
      ...RESPONSE,
      'a later term': ({ term }) => ({ term: term + 1 }),
      'a rejection': ({ term }) => ({ term: term - 1, granted: false }),
      'a duplicate': duplicate,
      'a receiver that has found a leader': (_, harness) => heartbeatTo(harness, 'n2'),
    },
  },
  {
    type: 'requestVote',
    from: 'n2',
    to: 'n3',
    when: 'in the receiver’s term',
    arrange: after((harness) => {
      campaign(harness);
      const request = harness.runUntil({ to: 'n3', type: 'requestVote' });
      harness.mail = [request];
      harness.inject({ from: 'n1', to: 'n3', message: { ...vote(request.message.term, false), incarnation } });
      harness.flush('n3');
    }),
    rows: {
      ...CANDIDATE,
      'a receiver that has voted for another candidate': (_, harness, valid) =>
        void harness.inject({ ...valid, from: 'n1' }),
    },
  },
  {
    type: 'vote',
    from: 'n3',
    to: 'n2',
    arrange: after(campaign, 5),
    mayChange: ['diskBackoffMs'], // A late vote lengthens the next election timeout.
    rows: {
      ...RESPONSE,
      'a rejection': { granted: false },
      'a duplicate': duplicate,
      'a receiver that has found a leader': (_, harness) => heartbeatTo(harness, 'n2'),
    },
  },
  {
    type: 'appendEntries',
    from: 'n1',
    to: 'n2',
    arrange: after((harness) => {
      harness.propose('n1', 'uncommitted');
      harness.deliver({ to: 'n2' });
      harness.propose('n1', 'b');
    }),
    mayChange: ['foreignLeader', 'logGap'], // Only the health check reads the gap.
    rows: {
      ...FROM_LEADER,
      'an earlier term': (_, harness) => append(1, 1, 1, [1], { incarnation, round: harness.state('n1').round }),
      'another term at the previous index': { prevLogTerm: 1 },
      'a previous index after the end of the log': ({ term }, harness) =>
        append(term, 99, term, [term], { incarnation, commitIndex: 100, round: harness.state('n1').round }),
      'a duplicate': duplicate,
    },
  },
  {
    type: 'appendEntries',
    from: 'n9',
    to: 'n1',
    when: 'from a leader that the receiving leader does not know as a member',
    arrange: after((harness) => {
      const { term, log, round } = harness.state('n1');
      harness.send('n9', 'n1', append(term + 1, log.lastIndex, term, [], { round }));
    }),
    rows: { 'the receiver’s own term': ({ term }) => ({ term: term - 1 }) },
  },
  {
    type: 'appendEntriesResult',
    from: 'n2',
    to: 'n1',
    when: 'that acknowledges an entry',
    arrange: after((harness) => harness.propose('n1', 'b')),
    rows: {
      ...RESPONSE,
      'a later term from a sender that is not a member': ({ term }) => ({ from: 'n9', term: term + 1 }),
      'an index after the end of the log': (_, harness) => ({
        result: { matched: true, matchIndex: harness.state('n1').log.lastIndex + 1 },
      }),
      'an index below the last acknowledged one': { result: { matched: true, matchIndex: 1 } },
      'a duplicate': duplicate,
      'a boot from before the sender’s log was corrupted': ({ term }, harness) => {
        const message = { type: 'inDoubt', term, incarnation, boot: 2, ...rejectedAt(2) } as RaftMessage;
        harness.inject({ from: 'n2', to: 'n1', message });
      },
    },
  },
  {
    type: 'appendEntriesResult',
    from: 'n2',
    to: 'n1',
    when: 'that acknowledges a heartbeat',
    arrange: after((harness) => harness.wake('n1')),
    mayChange: ['heardAt'],
    rows: {
      ...RESPONSE,
      'an earlier round': (_, harness) => ({ round: harness.state('n1').round - 1 }),
      'a round that has not started': (_, harness) => ({ round: harness.state('n1').round + 1 }),
    },
  },
  {
    type: 'appendEntriesResult',
    from: 'n2',
    to: 'n1',
    when: 'that reports a conflict',
    arrange: after((harness) => {
      harness.propose('n1', 'lost', 'also lost');
      harness.drop();
      harness.propose('n1', 'b');
    }),
    rows: {
      ...RESPONSE,
      'an index that the sender has acknowledged': (_, harness) => rejectedAt(harness.state('n1').commitIndex),
      'an index that was not sent': (_, harness) => rejectedAt(harness.state('n1').log.lastIndex + 1),
      'a duplicate': duplicate,
    },
  },
  {
    type: 'installSnapshot',
    from: 'n1',
    to: 'n3',
    arrange: sendingSnapshot,
    mayChange: ['foreignLeader'],
    // A response repeats the offset that the receiver needs, or reports that it needs no snapshot.
    isRejection: (reply) => reply.type === 'installSnapshotResult' && (reply.offset ?? 4) === 4,
    rows: {
      // n3 has no entry of this term, so its configuration cannot rule out an incarnation of the leader.
      ...Object.fromEntries(Object.entries(FROM_LEADER).filter(([title]) => !title.includes('incarnation'))),
      'an earlier offset': { offset: 0 },
      'a later offset': { offset: 8 },
      'more bytes than the snapshot has': { bytes: new Uint8Array(99), dropped: true },
      'a snapshot of committed entries': (message, harness) =>
        snapshotWith({ index: harness.state('n3').commitIndex })(message),
    },
  },
  {
    type: 'installSnapshotResult',
    from: 'n3',
    to: 'n1',
    arrange: sendingSnapshot,
    rows: {
      ...RESPONSE,
      'the index of another snapshot': { index: 2, offset: null },
      'the term of another snapshot': { snapshotTerm: 1, offset: null },
      'the offset that was just sent': { offset: 0 },
      'an offset after the end of the snapshot': { offset: 99 },
    },
  },
  {
    type: 'readIndex',
    from: 'n2',
    to: 'n1',
    arrange: after((harness) => harness.read('n2')),
    rows: {
      ...STALE,
      'a later term from a sender that is not a member': ({ term }) => ({ from: 'n9', term: term + 1 }),
      'a duplicate': duplicate,
      'a receiver that has stepped down': (_, harness) => harness.wake('n1', harness.now + 1000),
    },
  },
  {
    type: 'readIndexResult',
    from: 'n1',
    to: 'n2',
    arrange: after((harness) => {
      harness.restart('n2');
      harness.heartbeat('n1');
      harness.read('n2');
      harness.settle();
      harness.read('n2');
    }),
    rows: { ...TO_THIS_BOOT, 'the number of an earlier request': { number: 1 }, 'a rejection': { index: null } },
  },
  {
    type: 'timeoutNow',
    from: 'n1',
    to: 'n2',
    arrange: after((harness) => harness.transfer('n1', 'n2')),
    mayChange: ['foreignLeader'],
    rows: {
      ...FROM_LEADER,
      'a sender that is not the leader': { from: 'n3' },
      'an earlier round': (_, harness) => ({ round: harness.state('n2').receivedRound - 1 }),
      'a receiver with a corrupted log': (_, harness) => {
        corruptLog(harness, 'n2');
        heartbeatTo(harness, 'n2');
      },
    },
  },
  {
    type: 'inDoubt',
    from: 'n2',
    to: 'n1',
    arrange: repairing,
    rows: {
      ...RESPONSE,
      'a boot before that of a later corruption': (message, harness, valid) =>
        void harness.inject({ ...valid, message: { ...message, boot: 3 } as RaftMessage }),
      'a boot that has been repaired': (_, harness, valid) => {
        harness.inject(valid);
        harness.settle();
        harness.heartbeat('n1');
      },
    },
  },
  {
    type: 'doubtResult',
    from: 'n1',
    to: 'n2',
    arrange: repairing,
    rows: { ...TO_THIS_BOOT, 'a duplicate': duplicate },
  },
];

testInvalidMessages<RaftTypes, Harness>({
  declarations: new URL('../src/message.ts', import.meta.url),
  isRejection: (reply) =>
    ('granted' in reply && !reply.granted) ||
    ('result' in reply && !reply.result.matched) ||
    (reply.type === 'readIndexResult' && reply.index === null),
  tables,
  wrongNumbers: { tags: 'extended' },
});
