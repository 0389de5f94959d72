/** For every message of the agreement on the topology, the variants that its receiver must ignore. */
import { duplicate, testInvalidMessages } from '@dsys/scenario-kit';
import { FIVE, FOUR, membersOf, THREE } from './fixtures.ts';
import { Store } from './store.ts';

/** Returns a function that calls `act` on a new cluster. */
const after =
  (act, ids = FIVE) =>
  () => {
    const store = new Store(ids);
    act(store);
    return store;
  };

const changing = after((store) => store.change('n1', FOUR));

/** n5 is lost, and the change that removes it waits for n6. */
function withLostNode(store) {
  store.stop('n5');
  store.change('n1', [...FOUR, 'n6'], { lost: ['n5'] });
  store.settle();
}

const founding = () => {
  const store = Store.stopped();
  store.wipe(...THREE);
  return store;
};

const withField = (name, change) => (message) => ({ [name]: { ...message[name], ...change } });

const FROM_ACCEPTOR = {
  'a sender that is not a member': { from: 'n9' },
  'a disk that is not admitted': withField('at', { diskId: 99 }),
  'an earlier epoch': withField('base', { epoch: 0 }),
  'a later epoch': withField('base', { epoch: 2 }),
  'a forced epoch with the same number': withField('base', { forced: 1 }),
};

const REQUEST = {
  ...FROM_ACCEPTOR,
  'the ballot of another node': withField('ballot', { id: 'n3' }),
  'a receiver whose disk is not admitted': (_, store, { to }) => {
    const topology = store.topology(to);
    store.wipe(to);
    store.inject({ from: 'n3', to, message: { type: 'decided', topology } });
    store.flush(to);
  },
  'a ballot below the promised one': (message, store, { to }) => {
    const ballot = { ...message.ballot, id: 'n3', round: 9 };
    store.inject({ from: 'n3', to, message: { type: 'prepare', base: message.base, ballot } });
    store.flush(to);
  },
};

const RESPONSE = {
  ...FROM_ACCEPTOR,
  'a ballot of another round': withField('ballot', { round: 9 }),
  'a ballot of another boot': withField('ballot', { boot: 9 }),
  'a ballot of another incarnation': withField('ballot', { incarnation: 9 }),
  'a ballot of another node': withField('ballot', { id: 'n3' }),
  'a receiver that has restarted': (_, store, { to }) => store.restart(to),
  'a duplicate': duplicate,
};

const FIRST_REQUEST = {
  'a sender that is not a member': (message) => ({ from: 'n9', ballot: { ...message.ballot, id: 'n9' } }),
  'the mark of another ring': ({ at }) => ({ at: { ...at, mark: at.mark ^ 1n } }),
  'a sender that is changing the ring in format version 1': ({ at }) => ({ at: { ...at, stage: at.stage + 1 } }),
  'a receiver that has not learned the ring': (_, store, { to }) => {
    store.boot(to, { incarnation: 2 });
    store.flush(to);
  },
};

const tables = [
  { type: 'prepare', from: 'n1', to: 'n2', arrange: changing, rows: REQUEST },
  {
    type: 'prepare',
    when: 'for the first epoch',
    from: 'n1',
    to: 'n2',
    arrange: founding,
    rows: FIRST_REQUEST,
  },
  {
    type: 'promise',
    from: 'n2',
    to: 'n1',
    arrange: changing,
    rows: { ...RESPONSE, 'the disk of another node': withField('disk', { id: 'n3' }) },
  },
  {
    type: 'accept',
    from: 'n1',
    to: 'n2',
    arrange: changing,
    mayChange: ['proposeAt'],
    rows: {
      ...REQUEST,
      'a value for the current epoch': withField('value', { epoch: 1 }),
      'a value that skips an epoch': withField('value', { epoch: 3 }),
    },
  },
  {
    type: 'accept',
    when: 'for the first epoch',
    from: 'n1',
    to: 'n2',
    arrange: founding,
    rows: {
      ...FIRST_REQUEST,
      'a value with another ring': ({ value }) => ({
        value: { ...value, now: { ...value.now, members: membersOf(FOUR) } },
      }),
    },
  },
  { type: 'accepted', from: 'n2', to: 'n1', arrange: changing, rows: RESPONSE },
  {
    type: 'outbid',
    from: 'n2',
    to: 'n1',
    arrange: after((store) => {
      store.change('n3', FOUR);
      store.deliver({ to: 'n2' });
      store.drop();
      store.change('n1', FOUR);
    }),
    rows: RESPONSE,
  },
  {
    type: 'decided',
    from: 'n1',
    to: 'n2',
    arrange: changing,
    mayChange: ['conflictingRings'],
    rows: {
      'a sender that is not a member': { from: 'n9' },
      'a forced epoch from a disk that is not admitted': ({ at, topology }) => ({
        at: { ...at, diskId: 99 },
        topology: { ...topology, forced: 1 },
      }),
      'the current epoch': withField('topology', { epoch: 1 }),
      'the epoch of another store': withField('topology', { origin: 99 }),
      'a duplicate': duplicate,
      'a later epoch than a forced one': (message, store, valid) => {
        store.inject({ ...valid, message: { ...message, topology: { ...message.topology, forced: 1 } } });
        return { topology: { ...message.topology, epoch: 9 } };
      },
    },
  },
  {
    type: 'decided',
    when: 'after a node was lost',
    from: 'n1',
    to: 'n2',
    arrange: after((store) => {
      withLostNode(store);
      store.change('n1', FOUR, { instead: true });
    }),
    rows: { 'a sender that was declared lost': { from: 'n5' } },
  },
  {
    type: 'decided',
    when: 'for the first epoch',
    from: 'n1',
    to: 'n2',
    arrange: founding,
    rows: {
      'a stranger that reports a store without the receiver': ({ topology }) => ({
        from: 'n9',
        topology: { ...topology, now: { ...topology.now, members: membersOf(['n9']) } },
      }),
    },
  },
  {
    type: 'progress',
    from: 'n2',
    to: 'n1',
    arrange: changing,
    rows: {
      'a sender that is not a member': { from: 'n9' },
      'a duplicate': duplicate,
      'an epoch before that of the last report': (message, store, valid) => {
        store.inject(valid);
        return { base: { ...message.base, epoch: 1 } };
      },
    },
  },
  {
    type: 'progress',
    when: 'as the last one that the barrier awaits',
    from: 'n2',
    to: 'n1',
    arrange: after((store) => store.change('n1', ['n1']), ['n1', 'n2']),
    mayChange: ['reports'],
    rows: {
      'a sender that has not finished': { isDone: false },
      'a disk that is not admitted': withField('at', { diskId: 99 }),
      'an earlier epoch': withField('base', { epoch: 1 }),
      'a later epoch': withField('base', { epoch: 3 }),
      'a forced epoch with the same number': withField('base', { forced: 1 }),
    },
  },
];

testInvalidMessages({
  declarations: new URL('../../src/topology/state.ts', import.meta.url),
  // A node responds to a message from another epoch with its own epoch.
  isRejection: ({ type }) => ['outbid', 'progress', 'decided'].includes(type),
  // Any message shows that its sender is up, and which format it reads.
  tables: tables.map((table) => ({
    ...table,
    mayChange: ['unansweredSince', 'versions', ...(table.mayChange ?? [])],
  })),
  wrongNumbers: { tags: 'extended' },
});
