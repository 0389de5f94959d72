/** For every message of the quorum store, the variants that its receiver must ignore or reject. */
import { bytesOf, duplicate, testInvalidMessages } from '@dsys/scenario-kit';
import { preferenceListOf } from '../src/configuration/cluster.ts';
import { KNOWN, MOVING, stageOf } from '../src/rebalancing/ring-transition.ts';
import { Harness, PreEpochHarness } from './harness.ts';

const FOUR = ['n1', 'n2', 'n3', 'n4'];
const CLUSTER = {
  nodes: FOUR.map((id) => ({ id })),
  prefixes: { 'newest/': 'newest', 'lock/': 'linearizable' },
};
const { placement } = new Harness(CLUSTER).state('n1');

/** Returns a key with this prefix that satisfies a condition on its replicas. */
const keyWhere = (prefix, isSo) =>
  Array.from({ length: 200 }, (_, i) => `${prefix}${i}`).find((key) => isSo(preferenceListOf(placement, key)));

/** These keys are on n1, n2 and n3, and n1 is their first replica. */
const onFirstThree = (ids) => ids[0] === 'n1' && !ids.includes('n4');
const [KEY, NEWEST, LOCK] = ['key', 'newest/', 'lock/'].map((prefix) => keyWhere(prefix, onFirstThree));
const [NOT_ON_N1, NOT_ON_N2] = ['n1', 'n2'].map((id) => keyWhere('key', (ids) => !ids.includes(id)));

const REGISTER = {
  type: 'register',
  stamp: { count: 1, id: 'n1', incarnation: 1, boot: 1, number: 1 },
  value: bytesOf('x'),
};

/** Returns a function that calls `act` on a new cluster. */
const after =
  (act, options, Cluster = Harness) =>
  () => {
    const harness = new Cluster(CLUSTER, options);
    act(harness);
    return harness;
  };

/** n2 has missed a write, and n1 starts anti-entropy with it. */
const comparing = after((harness) => {
  harness.partition('n2');
  harness.write('n1', KEY, 'a');
  harness.heal();
  harness.send('n2', 'n1', harness.placed('n2', { type: 'sums', branch: null, sums: [] }));
});

/** Returns a cluster in which the message for this phase of a tombstone collection is in flight from n1 to n2. */
const collecting = (step) =>
  after(
    (harness) => {
      harness.write('n1', KEY, 'a', { w: 3 });
      harness.write('n1', KEY, null, { w: 3, context: harness.read('n1', KEY).seen });
      harness.wake('n1', harness.state('n1').tombstoneGcAt);
      for (;;) {
        const next = harness.runUntil({ to: 'n2', type: 'collect' });
        if (next.message.step === step) return harness.mail.unshift(next);
        harness.deliver(next);
      }
    },
    { tombstoneGcIntervalMs: 100 },
  );

/** n3 leaves, so `KEY` moves to n4. */
function removeNode(harness) {
  harness.write('n1', KEY, 'a', { w: 3 });
  harness.change('n1', ['n1', 'n2', 'n4']);
}

/** n1 and n4 are both at the step `moving`, and n1's offer is still in flight. */
const moving = after((harness) => {
  removeNode(harness);
  const offer = harness.runUntil({ type: 'offer', from: 'n1', to: 'n4' });
  harness.untilStep(MOVING, ['n4']);
  harness.mail = [offer];
});

const listing = after((harness) => harness.ask('n1', { type: 'list', prefix: '', after: null, limit: 10 }));

const stageOffBy =
  (steps) =>
  ({ at }, harness, { to }) => ({ at: { ...at, stage: stageOf(harness.state(to).rings) + steps } });

/** Rows for every message but `ring`. */
const FROM_PEER = {
  'a sender that is not a member': { from: 'n9' },
  'the mark of another ring': ({ at }) => ({ at: { ...at, mark: at.mark ^ 1n } }),
  'another disk of the sender': ({ at }) => ({ at: { ...at, diskId: at.diskId + 1 } }),
  'a stage that is two steps behind': stageOffBy(-2),
  'a stage that is two steps ahead': stageOffBy(2),
};

const WRITE = {
  ...FROM_PEER,
  'a header without a disk ID': ({ at: { stage, mark } }) => ({ at: { stage, mark } }),
};

const TRANSFER = { ...WRITE, 'an earlier epoch': ({ at }) => ({ at: { ...at, epoch: at.epoch - 1 } }) };

const RESPONSE = {
  ...FROM_PEER,
  'the ticket of another incarnation': ({ ticket }) => ({ ticket: { ...ticket, incarnation: 2 } }),
  'the ticket of another boot': ({ ticket }) => ({ ticket: { ...ticket, boot: 2 } }),
  'the ticket of another request': ({ ticket }) => ({ ticket: { ...ticket, number: ticket.number + 99 } }),
  'a duplicate': duplicate,
};

/** Raises the receiver's fence for the sender to the last ticket that the sender has issued. */
function fence(_, harness, { from, to }) {
  const upTo = { incarnation: 1, boot: 1, number: harness.state(from).lastRequestNumber };
  const message = { type: 'collect', ticket: upTo, step: 'fence', keys: [], fences: [{ id: from, upTo }] };
  harness.inject({ from: 'n3', to, message });
}

/** Restarts the receiver on an empty disk, and runs until that is admitted but not yet refilled. */
function replaceDisk(_, harness, { from, to }) {
  harness.start(to, undefined, { incarnation: 2 });
  harness.wake(to);
  harness.until(() => harness.state(to).rings.standing === 'member');
  return { at: { ...harness.placed(from, {}).at, epoch: harness.state(to).rings.topology.epoch } };
}

const wrongDigests = ({ keys }) => ({ keys: keys.map(({ key, digest }) => ({ key, digest: digest + 1 })) });

const tables = [
  {
    type: 'read',
    from: 'n4',
    to: 'n2',
    arrange: after((harness) => harness.get('n4', LOCK)),
    mayChange: ['versions'],
    rows: {
      ...FROM_PEER,
      'a linearizable key on a receiver whose disk was replaced': replaceDisk,
      'a key with siblings on a receiver whose disk was replaced': (...row) => ({ ...replaceDisk(...row), key: KEY }),
      'a receiver that has not learned the ring': (_, harness) => harness.start('n2', undefined, { incarnation: 2 }),
      'a sender that was declared lost': (_, harness) => {
        harness.drop();
        harness.change('n2', ['n1', 'n2', 'n3'], { lost: ['n4'] });
        harness.until(() => harness.state('n2').rings.lost.includes('n4'));
      },
    },
  },
  {
    type: 'update',
    from: 'n4',
    to: 'n1',
    arrange: after((harness) => harness.put('n4', KEY, 'a')),
    rows: {
      ...WRITE,
      'a key that the receiver does not replicate': { key: NOT_ON_N1 },
      'a key that holds a register': { key: NEWEST },
      'a base record of another type': { over: REGISTER },
      'a base record from behind a fence': (message, harness, valid) => {
        harness.write('n2', KEY, 'b');
        fence(message, harness, valid);
        return { over: harness.copies(KEY)[1] };
      },
    },
  },
  {
    type: 'store',
    from: 'n1',
    to: 'n2',
    arrange: after((harness) => harness.put('n1', KEY, 'a')),
    rows: {
      ...WRITE,
      'a key that the receiver does not replicate': { key: NOT_ON_N2 },
      'a hint for a node that does not replicate the key': { home: 'n4' },
      'versions for a key that holds a register': { key: NEWEST },
      'a register for a key that holds versions': { record: REGISTER },
      'a message from behind a fence': fence,
    },
  },
  {
    type: 'store',
    from: 'n4',
    to: 'n2',
    when: 'without a ticket',
    arrange: after((harness) => {
      const record = { ...REGISTER, stamp: { ...REGISTER.stamp, count: 5 } };
      const store = {
        type: 'store',
        ticket: null,
        sentAt: { incarnation: 1, boot: 1, number: 1 },
        home: null,
        key: NEWEST,
      };
      harness.inject({ from: 'n4', to: 'n2', message: { ...store, record } });
      harness.flush('n2');
      harness.send('n4', 'n2', { ...store, record: { ...record, stamp: { ...record.stamp, count: 6 } } });
    }),
    rows: { 'an earlier timestamp': { record: REGISTER }, 'a duplicate': duplicate },
  },
  {
    type: 'found',
    from: 'n1',
    to: 'n4',
    when: 'for a read',
    arrange: after((harness) => harness.get('n4', KEY, { r: 2 })),
    rows: {
      ...RESPONSE,
      'a record of another type': { record: REGISTER },
      'the ticket of a write': (_, harness) => {
        harness.put('n4', NEWEST, 'a', { w: 2 });
        return { ticket: harness.waiting({ type: 'store' })[0].message.ticket };
      },
    },
  },
  {
    type: 'found',
    from: 'n1',
    to: 'n4',
    when: 'for an update',
    arrange: after((harness) => harness.put('n4', KEY, 'a')),
    rows: { ...RESPONSE, 'a sender that was not asked': { from: 'n2' }, 'no record': { record: null } },
  },
  {
    type: 'stored',
    from: 'n2',
    to: 'n1',
    arrange: after((harness) => harness.put('n1', NEWEST, 'a', { w: 3 })),
    rows: {
      ...RESPONSE,
      'a sender that was not asked': { from: 'n4' },
      'the ticket of a read': (_, harness) => {
        harness.get('n1', KEY, { r: 2 });
        return { ticket: harness.waiting({ type: 'read' })[0].message.ticket };
      },
    },
  },
  {
    type: 'refused',
    from: 'n1',
    to: 'n4',
    arrange: after((harness) => {
      harness.full.add('n1');
      harness.put('n4', KEY, 'a');
    }),
    rows: {
      ...RESPONSE,
      'a sender that was not asked': { from: 'n2' },
      'the ticket of a read': (_, harness) => {
        harness.get('n4', KEY, { r: 2 });
        return { ticket: harness.waiting({ type: 'read' })[0].message.ticket };
      },
    },
  },
  {
    type: 'sums',
    from: 'n1',
    to: 'n2',
    arrange: comparing,
    rows: { ...FROM_PEER, 'hashes that the receiver also has': { sums: [] } },
  },
  {
    type: 'keys',
    from: 'n2',
    to: 'n1',
    arrange: comparing,
    rows: {
      ...FROM_PEER,
      'a sender that does not replicate the key': { from: 'n4' },
      'another leaf': ({ leaf }) => ({ leaf: leaf ^ 1 }),
    },
  },
  {
    type: 'want',
    from: 'n2',
    to: 'n1',
    arrange: after((harness) => {
      harness.write('n1', KEY, 'a');
      harness.send('n2', 'n1', harness.placed('n2', { type: 'want', keys: [KEY] }));
    }),
    rows: {
      ...FROM_PEER,
      'a sender that does not replicate the key': { from: 'n4' },
      'a key that is not durable': (_, harness) => {
        harness.put('n1', NEWEST, 'a');
        return { keys: [NEWEST] };
      },
    },
  },
  {
    type: 'collect',
    from: 'n1',
    to: 'n2',
    when: 'that asks to stop using a key',
    arrange: collecting('stop'),
    mayChange: ['lastRequestNumber'],
    isRejection: ({ type, keys }) => type === 'collected' && keys.length === 0,
    rows: {
      ...FROM_PEER,
      'the digest of another version': wrongDigests,
      'a receiver with a request for the key': (_, harness) => void harness.get('n2', KEY, { r: 3 }),
      'a receiver with a later write': (_, harness) => void harness.write('n2', KEY, 'b'),
      'a receiver in a membership change': (_, harness) => {
        harness.change('n2', ['n1', 'n2', 'n4']);
        harness.untilStep(KNOWN, ['n2']);
      },
    },
  },
  {
    type: 'collect',
    from: 'n1',
    to: 'n2',
    when: 'that drops a tombstone',
    arrange: collecting('drop'),
    mayChange: ['isCompactionRequested'],
    rows: {
      ...FROM_PEER,
      'the digest of another version': (message) => ({ ...wrongDigests(message), fences: [] }),
      'a receiver with a later write that is not durable': (_, harness) => {
        harness.put('n2', KEY, 'b');
        return { fences: [] };
      },
    },
  },
  { type: 'collected', from: 'n2', to: 'n1', arrange: collecting('have'), rows: RESPONSE },
  { type: 'list', from: 'n1', to: 'n2', arrange: listing, rows: FROM_PEER },
  { type: 'listed', from: 'n2', to: 'n1', arrange: listing, rows: RESPONSE },
  {
    type: 'ring',
    from: 'n1',
    to: 'n2',
    when: 'that starts a membership change',
    arrange: after(removeNode, {}, PreEpochHarness),
    mayChange: ['conflictingRings', 'highestChoice'],
    rows: {
      'another ring of the same version': ({ now }) => ({ now: { ...now, members: now.members.slice(1) } }),
      'a duplicate': duplicate,
      'a receiver that has started another change': (_, harness) => void harness.change('n2', ['n1', 'n2', 'n3']),
      'a later ring from a sender that is not a member': ({ at, next }) => ({
        from: 'n9',
        at: { ...at, stage: at.stage + 5 },
        now: next,
        next: null,
      }),
    },
  },
  { type: 'offer', from: 'n1', to: 'n4', arrange: moving, rows: TRANSFER },
  {
    type: 'move',
    from: 'n1',
    to: 'n4',
    arrange: moving,
    rows: {
      ...TRANSFER,
      'versions for a key that holds a register': { key: NEWEST },
      'a register for a key that holds versions': { record: REGISTER },
    },
  },
  {
    type: 'move',
    from: 'n1',
    to: 'n2',
    when: 'outside a membership change',
    arrange: after((harness) => {
      const ticket = { incarnation: 1, boot: 1, number: 1 };
      harness.send('n1', 'n2', { type: 'move', ticket, key: NEWEST, record: REGISTER });
    }),
    rows: { 'a key that the receiver does not replicate': { key: keyWhere('newest/', (ids) => !ids.includes('n2')) } },
  },
  {
    type: 'lacks',
    from: 'n4',
    to: 'n1',
    arrange: moving,
    rows: { ...RESPONSE, 'a sender that was not asked': { from: 'n3' } },
  },
];

testInvalidMessages({
  declarations: new URL('../src/message.ts', import.meta.url),
  // A node responds to a message from another stage or ring by sending its own view of the membership.
  isRejection: ({ type }) => ['refused', 'ring', 'decided', 'progress'].includes(type),
  // Any message shows the failure detector that its sender is up.
  tables: tables.map((table) => ({ ...table, mayChange: ['unansweredSince', ...(table.mayChange ?? [])] })),
  wrongNumbers: { tags: 'extended' },
});
