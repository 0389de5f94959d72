/** For every part of a CASPaxos message, the variants that its receiver must ignore or reject. */
import { bytesOf, duplicate, type Row, type Table, testInvalidMessages } from '@dsys/scenario-kit';
import { type Ballot, type CasMessage, type CasPart, type CasTypes, casPaxos } from '../../src/index.ts';
import { lowerBallots, otherBallots, PROMISED } from '../ballot-rows.ts';
import { Harness } from './harness.ts';

type Rows = Record<string, Row<CasMessage, Harness>>;

const FIVE = ['n1', 'n2', 'n3', 'n4', 'n5'];
const HIGHER: Ballot = { ...PROMISED, round: 6, id: 'n3' };

const voteIn = (ballot: Ballot, text = 'x') => ({
  ballot,
  since: ballot.round,
  value: bytesOf(text),
  earlier: [],
  forgotten: null,
});

/** Returns a function that calls `act` on a new cluster, in which n2 has set the key `a`. */
const after = (act: (harness: Harness) => unknown, ids?: string[]) => (): Harness => {
  const harness = new Harness({}, ids);
  harness.done('n2', 'set', '1');
  act(harness);
  return harness;
};

const prepare = (harness: Harness, to: string, ballot: Ballot): void =>
  void harness.inject({ from: ballot.id, to, message: { parts: [{ type: 'prepare', key: 'a', ballot }] } });

/** Returns a cluster in which n1 has promised `PROMISED`, and this part from n3 is in flight. */
const promised = (part: CasPart) =>
  after((harness) => {
    prepare(harness, 'n1', PROMISED);
    harness.flush('n1');
    harness.mail = [{ from: 'n3', to: 'n1', message: { parts: [part] } }];
  });

const setting = (harness: Harness) => harness.ask('n1', 'set', '2');
const deleting = (harness: Harness) => harness.ask('n1', 'delete');

/** Adds a voter. Unlike a removal, that needs no timer. */
function changing(harness: Harness): void {
  harness.join('n4');
  harness.change('n1', ['n1', 'n2', 'n3', 'n4']);
}

const otherMark = (harness: Harness) => (harness.state('n1').configurationHash ^ 1) >>> 0;

const OTHER_CLUSTER: Rows = {
  'the mark of another cluster': (_, harness) => ({ mark: otherMark(harness), dropped: true }),
};

const OTHER_ERA: Rows = {
  ...OTHER_CLUSTER,
  'an earlier era': ({ era = 1 }) => ({ era: era - 1 }),
  'a later era': ({ era = 1 }) => ({ era: era + 1 }),
};

const FROM_MEMBER: Rows = { ...OTHER_ERA, 'a sender that is not a member': { from: 'n9' } };

/** Rows for a request to the acceptor n1. */
const REQUEST: Rows = {
  ...FROM_MEMBER,
  'a duplicate before the write is durable': duplicate,
  'a receiver whose disk was replaced': (_, harness) => harness.replace('n1', { incarnation: 2 }),
  'a receiver with a corrupted log': (_, harness) => harness.corrupt('n1', 1),
};

/** Rows for a part that names a ballot that its receiver knows. */
const OF_BALLOT: Rows = {
  ...FROM_MEMBER,
  ...otherBallots(({ parts }: CasMessage) => (parts[0] as { ballot: Ballot }).ballot),
  'another key': { key: 'b' },
  'a duplicate': duplicate,
};

const RESPONSE: Rows = { ...OF_BALLOT, 'a receiver that has restarted': (_, harness) => harness.restart('n1') };

const tables: Table<CasMessage, Harness>[] = [
  {
    type: 'prepare',
    from: 'n3',
    to: 'n1',
    arrange: promised({ type: 'prepare', key: 'a', ballot: HIGHER }),
    rows: { ...REQUEST, ...lowerBallots() },
  },
  {
    type: 'prepare',
    from: 'n3',
    to: 'n1',
    when: 'for a key whose tombstone was collected',
    arrange: after((harness) => {
      harness.done('n2', 'delete');
      harness.send('n3', 'n1', { parts: [{ type: 'prepare', key: 'a', ballot: HIGHER }] });
    }),
    rows: { 'a ballot below that of the tombstone': { ballot: { ...HIGHER, round: 1 } } },
  },
  {
    type: 'accept',
    from: 'n3',
    to: 'n1',
    arrange: promised({ type: 'accept', key: 'a', vote: voteIn(HIGHER) }),
    rows: {
      ...REQUEST,
      ...lowerBallots((ballot) => ({ vote: voteIn(ballot) })),
      'a second value in the same ballot': (_, harness, valid) => {
        harness.inject(valid);
        return { vote: voteIn(HIGHER, 'y') };
      },
    },
  },
  {
    type: 'promise',
    from: 'n2',
    to: 'n1',
    arrange: after(setting, FIVE),
    rows: {
      ...RESPONSE,
      'a vote in the promised ballot': ({ parts }) => ({ vote: voteIn((parts[0] as { ballot: Ballot }).ballot) }),
      'a vote in a later ballot': { vote: voteIn({ ...HIGHER, round: 99 }) },
      'a receiver that has started phase 2': (_, harness) => void harness.runUntil({ type: 'accept' }),
    },
  },
  {
    type: 'accepted',
    from: 'n2',
    to: 'n1',
    arrange: after(setting, FIVE),
    rows: {
      ...RESPONSE,
      'a ballot that is still in phase 1': (_, harness) => {
        harness.restart('n1');
        setting(harness);
        return { ballot: harness.state('n1').proposals.get('a')!.attempt!.ballot };
      },
    },
  },
  {
    type: 'accepted',
    from: 'n4',
    to: 'n1',
    when: 'for a tombstone that is already chosen',
    arrange: after(deleting, FIVE),
    rows: RESPONSE,
  },
  {
    type: 'refused',
    from: 'n3',
    to: 'n1',
    arrange: after((harness) => {
      prepare(harness, 'n3', PROMISED);
      setting(harness);
    }, FIVE),
    mayChange: ['round'],
    rows: RESPONSE,
  },
  {
    type: 'forget',
    from: 'n1',
    to: 'n2',
    arrange: after(deleting),
    rows: {
      ...OF_BALLOT,
      'a receiver with a later promise': (_, harness) => {
        prepare(harness, 'n2', HIGHER);
        harness.flush('n2');
      },
      'a receiver with a later promise that is not durable': (_, harness) => prepare(harness, 'n2', HIGHER),
      'the ballot of a vote that has a value': (_, harness) => {
        harness.inject({
          from: 'n3',
          to: 'n2',
          message: { parts: [{ type: 'accept', key: 'a', vote: voteIn(HIGHER) }] },
        });
        harness.flush('n2');
        return { ballot: HIGHER };
      },
    },
  },
  {
    type: 'carried',
    from: 'n2',
    to: 'n3',
    arrange: after(changing),
    rows: { ...FROM_MEMBER, 'another key': { key: 'b' }, 'a duplicate': duplicate },
  },
  {
    type: 'greeting',
    from: 'n1',
    to: 'n2',
    arrange: after(changing),
    rows: { ...OTHER_ERA, 'a receiver with a corrupted log': (_, harness) => harness.corrupt('n2', 1) },
  },
  {
    type: 'greeting',
    from: 'n1',
    to: 'n4',
    when: 'to a node that was started without the initial members',
    arrange: after((harness) => {
      harness.releases.set('n4', casPaxos({ cluster: 'test' }));
      changing(harness);
      harness.settle();
      harness.send('n1', 'n4', { era: harness.state('n4').members.era, parts: [{ type: 'greeting', key: '' }] });
    }),
    rows: { 'the mark of another cluster': (_, harness) => ({ mark: otherMark(harness) }) },
  },
  { type: 'adopted', from: 'n2', to: 'n1', arrange: after(changing), rows: OTHER_ERA },
  {
    type: 'members',
    from: 'n1',
    to: 'n2',
    arrange: after(changing),
    rows: {
      ...OTHER_CLUSTER,
      'a duplicate': duplicate,
      'an earlier configuration': (_, harness, valid) => {
        const { members } = harness.state('n2');
        harness.inject(valid);
        return { members };
      },
    },
  },
];

testInvalidMessages<CasTypes, Harness>({
  declarations: new URL('../../src/cas/message.ts', import.meta.url),
  // A node responds to another era by sending its configuration or requesting the sender's.
  isRejection: ({ parts }) => parts.every(({ type }) => ['refused', 'members', 'greeting'].includes(type)),
  // The message keeps only the tested part. All fields but `mark` and `era` belong to that part.
  withFields(message, { mark = message.mark, era = message.era, ...fields }, type) {
    const part = { ...message.parts.find((each) => each.type === type), ...fields };
    return { mark, era, parts: [part] } as CasMessage;
  },
  tables,
  wrongNumbers: { tags: 'extended' },
});
