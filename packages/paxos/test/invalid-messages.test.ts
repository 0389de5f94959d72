/** For every message of single-decree Paxos, the variants that its receiver must ignore or reject. */
import { bytesOf, duplicate, type Row, type Table, testInvalidMessages } from '@dsys/scenario-kit';
import type { PaxosMessage, PaxosTypes } from '../src/index.ts';
import { lowerBallots, otherBallots, PROMISED } from './ballot-rows.ts';
import { Harness, textOf } from './harness.ts';

const HIGHER = { ...PROMISED, round: 6, id: 'n3' };
const value = bytesOf('a');

/** Returns a cluster in which n1 has promised `PROMISED`, and this message from n3 is in flight. */
const promised = (message: PaxosMessage) => (): Harness => {
  const harness = new Harness();
  harness.inject({ from: 'n2', to: 'n1', message: { type: 'prepare', ballot: PROMISED } });
  harness.flush('n1');
  harness.send('n3', 'n1', message);
  return harness;
};

/** Returns a cluster in which n1 has just started its second ballot. */
const proposing =
  (acceptors = ['n1', 'n2', 'n3']) =>
  (): Harness => {
    const harness = new Harness({ acceptors });
    harness.propose('n1', 'a');
    harness.nextBallot('n1');
    harness.mail = harness.mail.slice(-(acceptors.length - 1));
    return harness;
  };

const FIVE = ['n1', 'n2', 'n3', 'n4', 'n5'];

const learnDecision: Row<PaxosMessage, Harness> = (_, harness) =>
  void harness.inject({ from: 'n3', to: 'n1', message: { type: 'chosen', value } });

/** Rows for a request to an acceptor. */
const REQUEST: Record<string, Row<PaxosMessage, Harness>> = {
  ...lowerBallots(),
  'a duplicate before the write is durable': duplicate,
  'a receiver whose disk was replaced': (_, harness) => harness.replace('n1', { incarnation: 2 }),
  'a receiver with a corrupted log': (_, harness) => harness.corrupt('n1', 1),
  'a receiver that knows the decision': learnDecision,
};

const tables: Table<PaxosMessage, Harness>[] = [
  { type: 'prepare', from: 'n3', to: 'n1', arrange: promised({ type: 'prepare', ballot: HIGHER }), rows: REQUEST },
  {
    type: 'accept',
    from: 'n3',
    to: 'n1',
    arrange: promised({ type: 'accept', ballot: HIGHER, value }),
    rows: {
      ...REQUEST,
      'a second value in the same ballot': (_, harness, valid) => {
        harness.inject(valid);
        return { value: bytesOf('b') };
      },
    },
  },
  {
    type: 'promise',
    from: 'n2',
    to: 'n1',
    arrange: proposing(FIVE),
    rows: {
      ...otherBallots(),
      'a sender that is not an acceptor': { from: 'n9' },
      'a duplicate': duplicate,
      'a receiver that has started phase 2': (_, harness) => void harness.runUntil({ type: 'accept' }),
      'a receiver that has restarted': (_, harness) => harness.restart('n1'),
    },
  },
  {
    type: 'accepted',
    from: 'n2',
    to: 'n1',
    arrange: proposing(FIVE),
    rows: {
      'a sender that is not an acceptor': { from: 'n9' },
      'a duplicate': duplicate,
      'a lower ballot than the sender’s last vote': (_, harness, valid) =>
        void harness.inject({ ...valid, message: { type: 'accepted', ballot: HIGHER, value } }),
      'a receiver that knows the decision': learnDecision,
    },
  },
  {
    type: 'accepted',
    from: 'n2',
    to: 'n1',
    when: 'that completes a quorum',
    arrange: proposing(),
    mayChange: ['votes'],
    rows: { ...otherBallots(), 'another value': { value: bytesOf('b') } },
  },
  {
    type: 'refused',
    from: 'n2',
    to: 'n1',
    arrange() {
      const harness = proposing()();
      harness.inject({ from: 'n3', to: 'n2', message: { type: 'prepare', ballot: HIGHER } });
      return harness;
    },
    rows: {
      'a promise below the receiver’s round': { promised: { ...HIGHER, round: 1 } },
      'a receiver that has restarted': (_, harness) => harness.restart('n1'),
    },
  },
  {
    type: 'chosen',
    from: 'n3',
    to: 'n1',
    arrange: promised({ type: 'chosen', value }),
    rows: { 'a duplicate': duplicate },
  },
  {
    type: 'learn',
    from: 'n3',
    to: 'n1',
    arrange() {
      const harness = promised({ type: 'learn' })();
      harness.inject({ from: 'n2', to: 'n1', message: { type: 'accept', ballot: PROMISED, value } });
      harness.flush('n1');
      return harness;
    },
    rows: {
      'a receiver whose only vote is not durable': (_, harness) => {
        harness.replace('n1');
        harness.inject({ from: 'n2', to: 'n1', message: { type: 'accept', ballot: PROMISED, value } });
      },
    },
  },
];

testInvalidMessages<PaxosTypes, Harness>({
  declarations: new URL('../src/single/message.ts', import.meta.url),
  // A node that knows the decision responds to every request with it.
  isRejection: (reply) => reply.type === 'refused' || (reply.type === 'chosen' && textOf(reply.value) === 'a'),
  tables,
  wrongNumbers: { tags: 'extended' },
});
