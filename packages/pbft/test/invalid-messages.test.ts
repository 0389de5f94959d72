/**
 * For every PBFT message, the variants that its receiver must ignore. A changed message is signed again with the keys
 * of all replicas, so that it passes the authenticator and tests the core. Only `forged` rows have a bad signature.
 */
import { isDecodeError } from '@dsys/codec';
import { bytesOf, duplicate, type Row, type Table, testInvalidMessages } from '@dsys/scenario-kit';
import { bytesToHex } from '@noble/hashes/utils.js';
import { guardOf, signBundle, signRequest, symbolic } from '../sim/symbolic.ts';
import { batchDigest, requestDigest } from '../src/authentication/digest.ts';
import { finalCheckpointText } from '../src/authentication/statement.ts';
import {
  type PbftMessage,
  type PbftTypes,
  type Request,
  type Signature,
  UNSIGNED,
  type ViewChange,
} from '../src/index.ts';
import { checkChange } from '../src/reconfiguration/change.ts';
import { Harness } from './harness.ts';

type Rows = Record<string, Row<PbftMessage, Harness>>;

const LIMITS = { checkpointSlots: 2, windowSlots: 4, batchRequests: 2, requestBytes: 100, batchBytes: 250 };
const { cluster, protocol } = new Harness(LIMITS);
const WITHOUT_N4 = ['n1', 'n2', 'n3'];

const request = (text: string, timestamp = 9) =>
  signRequest(cluster, { client: 'c1', timestamp, operation: bytesOf(text) });
const OTHER_BATCH = [request('other')];
const OTHER_DIGEST = batchDigest(cluster, OTHER_BATCH);
const TOO_MANY = ['a', 'b', 'c'].map((text, i) => request(text, 10 + i));
const TOO_LARGE = [request('x'.repeat(101))];
const bundleOf = (count: number, first = 20) =>
  signBundle(
    cluster,
    'c1',
    Array.from({ length: count }, (_, i) => ({ timestamp: first + i, operation: bytesOf('b') })),
  );
const BUNDLE = bundleOf(2);
/** Batches with a bundle that its client did not sign in this form, or that the decoder rejects. */
const INVALID_BUNDLES = {
  'a forged bundle': [{ ...BUNDLE[0]!, signature: new Uint8Array(64).fill(1) }],
  'a request that is not in its bundle': [BUNDLE[0]!, { ...BUNDLE[1]!, operation: bytesOf('other') }],
  'a shortened bundle': [{ ...BUNDLE[0]!, bundle: BUNDLE[0]!.bundle!.slice(0, 1) }],
  'a bundle under the signature of one request': [
    { ...OTHER_BATCH[0]!, bundle: [requestDigest(cluster, OTHER_BATCH[0]!)] },
  ],
  'a bundle of 65 digests': [{ ...BUNDLE[0]!, bundle: new Array<string>(65).fill(BUNDLE[0]!.bundle![0]!) }],
};
/** Two valid requests whose bundles together exceed `batchBytes`. */
const LARGE_BUNDLES = [bundleOf(4)[0]!, bundleOf(4, 30)[0]!];
const bundleRows = (fieldsOf: (batch: Request[]) => object): Rows => ({
  ...Object.fromEntries(
    Object.entries(INVALID_BUNDLES).map(([name, batch]) => [name, { ...fieldsOf(batch), dropped: true }]),
  ),
  'bundles that exceed batchBytes': { ...fieldsOf(LARGE_BUNDLES) },
});

/** Returns a copy of `value` with the field at a dotted path replaced. A function computes it from the old value. */
function withField<T>(value: T, path: string, change: unknown): T {
  const [key = '', ...rest] = path.split('.');
  const old = (value as Record<string, unknown>)[key];
  const field =
    rest.length > 0 ? withField(old, rest.join('.'), change) : typeof change === 'function' ? change(old) : change;
  return Object.assign(Array.isArray(value) ? [...value] : { ...value }, { [key]: field }) as T;
}

/** Returns a copy of `value` without the signatures of replicas. */
function unsigned(value: unknown): unknown {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array || 'client' in value) return value;
  if (Array.isArray(value)) return value.map(unsigned);
  return Object.fromEntries(
    Object.entries(value).map(([key, field]) => [
      key,
      key === 'signature' && field instanceof Uint8Array ? UNSIGNED : unsigned(field),
    ]),
  );
}

function withFields(message: PbftMessage, { badSignature, ...fields }: Record<string, unknown>): PbftMessage {
  const changed = Object.entries(fields).reduce((each, [path, change]) => withField(each, path, change), message);
  const frame = guardOf(cluster, cluster.ids).seal('', protocol.encodeMessage(unsigned(changed) as PbftMessage));
  let signed: PbftMessage;
  try {
    signed = protocol.decodeMessage(frame);
  } catch (error) {
    if (isDecodeError(error)) return changed; // The receiver's decoder rejects it in the same way.
    throw error;
  }
  return badSignature === undefined
    ? signed
    : withField(signed, `${badSignature}.signature`, new Uint8Array(64).fill(1));
}

/** A row in which the object at this path has an invalid signature. */
const forged = (path: string) => ({ badSignature: path, dropped: true }) as const;

/** A row that first delivers the valid message with the changes in `earlier`, and then tests it with those in `later`. */
const following =
  (earlier: Record<string, unknown>, later = {}): Row<PbftMessage, Harness> =>
  (message, harness, valid) => {
    harness.inject({ ...valid, message: withFields(message, earlier) });
    return later;
  };

/** A row that repeats the valid message until its sender has reached the rate limit for responses. */
const overRateLimit: Row<PbftMessage, Harness> = (_, harness, valid) => {
  for (let i = 0; i < 64; i++) harness.inject(valid);
};

/** Returns a function that calls `act` on a new cluster, in which these replicas have executed `count` slots. */
const after = (count: number, act: (harness: Harness) => unknown, ids?: string[]) => (): Harness => {
  const harness = new Harness(LIMITS);
  harness.order(1, count, ids);
  harness.drop();
  act(harness);
  return harness;
};

const tell = (harness: Harness, from: string, to: string, message: PbftMessage): void =>
  void harness.inject({ from, to, message: withFields(message, {}) });

/** Makes a replica leave its view for this one, by sending it f + 1 suspicions. */
function leaveFor(harness: Harness, id: string, view: number): void {
  const suspicions = [0, 2].map((replica) => ({ view: view - 1, replica, signature: UNSIGNED }));
  tell(harness, 'n3', id, { type: 'suspect', suspicions });
  harness.flush(id);
}

/** Starts slot 4. The stable checkpoint is at slot 2, so the window ends at slot 6. */
const ordering = after(3, (harness) => harness.ask('n1', 'a', { timestamp: 4 }));

/** Runs slot 4 without n4, and holds back the message of this type from n3 to n2, which completes a quorum. */
const oneShort = (type: string) => (): Harness => {
  const harness = ordering();
  const last = harness.runUntil({ type, from: 'n3', to: 'n2' });
  harness.settle(WITHOUT_N4);
  harness.mail = [last];
  return harness;
};

/** Returns a replica's VIEW-CHANGE for view 1, with the stable checkpoint at slot 2 and slot 3 prepared. */
function viewChangeOf(harness: Harness, replica: number): ViewChange {
  const { stableCheckpoint, slots } = harness.state('n3');
  return { view: 1, replica, stable: stableCheckpoint, prepared: [slots.get(3)!.prepared!], signature: UNSIGNED };
}

function newView(harness: Harness): PbftMessage {
  const viewChanges = [0, 1, 2].map((replica) => viewChangeOf(harness, replica));
  const proposals = [{ sequence: 3, digest: viewChanges[0]!.prepared[0]!.digest, signature: UNSIGNED }];
  return { type: 'newView', newView: { view: 1, viewChanges, proposals, signature: UNSIGNED } };
}

/** n4 has missed the slots up to a stable checkpoint, and n1 reports that checkpoint to it. */
const transferring = after(
  2,
  (harness) => harness.send('n1', 'n4', { type: 'stable', stable: harness.state('n1').stableCheckpoint! }),
  WITHOUT_N4,
);

/** n4 has missed slot 1, and reports its status to n1. */
const lagging = after(
  1,
  (harness) => harness.send('n4', 'n1', { type: 'status', view: 0, isActive: true, executed: 0, stable: 0 }),
  WITHOUT_N4,
);

const signers = (...replicas: number[]): Signature[] => replicas.map((replica) => ({ replica, signature: UNSIGNED }));

/** Rows for the certificate at this path, which needs the signatures of a quorum. */
const certificateAt = (path: string, name: string): Rows => ({
  [`${name} with 2f signatures`]: { [`${path}.signatures`]: signers(0, 1) },
  [`${name} with a repeated signer`]: { [`${path}.signatures`]: signers(0, 1, 1), dropped: true },
  [`${name} with a signer that is not a replica`]: { [`${path}.signatures`]: signers(0, 1, 9), dropped: true },
  [`${name} with a forged signature`]: forged(`${path}.signatures.1`),
});

/** Rows for the VIEW-CHANGE at this path. */
const viewChangeAt = (path: string): Rows => ({
  ...certificateAt(`${path}.stable`, 'a stable checkpoint'),
  ...certificateAt(`${path}.prepared.0`, 'a prepared certificate'),
  'a stable checkpoint between two checkpoints': { [`${path}.stable.sequence`]: 1 },
  'a prepared certificate without the primary': { [`${path}.prepared.0.signatures`]: signers(1, 2, 3) },
  'a prepared certificate from the new view': { [`${path}.prepared.0.view`]: 1 },
  'a prepared slot at the stable checkpoint': { [`${path}.prepared.0.sequence`]: 2, dropped: true },
  'a prepared slot after the window': { [`${path}.prepared.0.sequence`]: 7 },
  'a forged VIEW-CHANGE': forged(path),
});

const CHANGE = checkChange({ removeClients: ['c2'] });
const OTHER_CHANGE = checkChange({ removeClients: ['c3'] });
const FINAL = { sequence: 8, bytes: 1, digest: OTHER_DIGEST };

/** Returns the proof, signed by these replicas, that epoch 0 has ended at this checkpoint. */
function transition(replicas = [0, 1, 2], checkpoint = FINAL) {
  const signatures = replicas.map((replica) => {
    const text = finalCheckpointText(cluster, checkpoint, CHANGE, replica);
    return { replica, signature: bytesToHex(symbolic(`n${replica + 1}`, text)) };
  });
  return { type: 'transition', transition: { epoch: 0, change: CHANGE, checkpoint, signatures } } as const;
}

const finalCheckpoint = (replica: number): PbftMessage => ({
  type: 'finalCheckpoint',
  checkpoint: { ...FINAL, replica, signature: UNSIGNED },
  change: CHANGE,
});

const OTHER_EPOCH: Rows = {
  'an earlier epoch': (_, harness, { to }) => tell(harness, 'n3', to, transition()),
  'a later epoch': { epoch: 1, dropped: true },
};

const ANY: Rows = {
  ...OTHER_EPOCH,
  'a sender that is not a replica': { from: 'n9' },
  'the receiver as its sender': (_, _harness, { to }) => ({ from: to }),
};

/** Rows for a vote in slot 4 that n2 receives. */
const VOTE: Rows = {
  ...ANY,
  'a forged vote': forged('vote'),
  'a signer that is not a replica': { 'vote.replica': 9, dropped: true },
  'the receiver as its signer': { 'vote.replica': 1 },
  'a slot at the stable checkpoint': { 'vote.sequence': 2, 'vote.view': 4 },
  'a slot after the window': { 'vote.sequence': 8 },
  'a duplicate': duplicate,
};

const withBatch = (batch: ReturnType<typeof request>[]) => ({ batch, 'vote.digest': batchDigest(cluster, batch) });

/** The tables for a PRE-PREPARE with or without vouches. */
function prePrepareTables(type: 'prePrepare' | 'vouchedPrePrepare'): Table<PbftMessage, Harness>[] {
  const arrange = (): Harness => {
    const harness = ordering();
    const { message } = harness.runUntil({ to: 'n2', type: 'prePrepare' });
    const { vote } = message as Extract<PbftMessage, { type: 'prePrepare' }>;
    harness.mail = [{ from: 'n1', to: 'n2', message: { ...message, type, vouches: [] } as PbftMessage }];
    tell(harness, 'n4', 'n2', { type: 'commit', vote: { ...vote, replica: 3 } }); // Creates the slot.
    return harness;
  };
  const ignored: Rows = {
    ...VOTE,
    'a signer that is not the primary': { 'vote.replica': 2 },
    'a view that the receiver would lead': { 'vote.view': 1, 'vote.replica': 1 },
    'a slot that is executed': { ...withBatch(OTHER_BATCH), 'vote.sequence': 3 },
    'the digest of another batch': { 'vote.digest': OTHER_DIGEST },
    'too many requests': withBatch(TOO_MANY),
    'a request that is too large': withBatch(TOO_LARGE),
    'a forged request': forged('batch.0'),
    ...bundleRows(withBatch),
  };
  const notAccepted: Rows = {
    'a later view': { 'vote.view': 4 },
    'a second batch for the slot': following({}, withBatch(OTHER_BATCH)),
    'a view that the receiver has left': (_, harness) => leaveFor(harness, 'n2', 4),
    'a view that the receiver has not started': (_, harness) => {
      leaveFor(harness, 'n2', 4);
      return { 'vote.view': 4 };
    },
  };
  const table = { type, from: 'n1', to: 'n2', arrange };
  return [
    { ...table, rows: ignored },
    { ...table, when: 'whose batch is kept', mayChange: ['bodies', 'equivocators'], rows: notAccepted },
  ];
}

/** The tables for a PREPARE or COMMIT. */
const voteTables = (type: 'prepare' | 'commit', more: Rows): Table<PbftMessage, Harness>[] => [
  {
    type,
    from: 'n3',
    to: 'n2',
    arrange: ordering,
    mayChange: ['equivocators'],
    rows: {
      ...VOTE,
      'a second digest in the same view': following({}, { 'vote.digest': OTHER_DIGEST }),
      'an earlier view than the signer’s last vote': following({ 'vote.view': 1 }),
      ...more,
    },
  },
  {
    type,
    from: 'n3',
    to: 'n2',
    when: 'that completes a quorum',
    arrange: oneShort(type),
    mayChange: [`${type}s`],
    rows: { 'another view': { 'vote.view': 1 }, 'another digest': { 'vote.digest': OTHER_DIGEST } },
  },
];

const REQUESTS: Rows = {
  ...ANY,
  'a forged request': forged('requests.0'),
  'a duplicate': duplicate,
};

const tables: Table<PbftMessage, Harness>[] = [
  {
    type: 'requests',
    from: 'n3',
    to: 'n2',
    arrange: after(1, (harness) => harness.send('n3', 'n2', { type: 'requests', requests: OTHER_BATCH })),
    rows: {
      ...REQUESTS,
      'too many requests': { requests: TOO_MANY },
      'a request that is too large': { requests: TOO_LARGE },
      'the timestamp of an executed request': { requests: [request('1', 1)] },
    },
  },
  {
    type: 'vouch',
    from: 'n3',
    to: 'n2',
    arrange: after(1, (harness) => {
      const vouches = [{ digest: requestDigest(cluster, OTHER_BATCH[0]!), replica: 2, signature: UNSIGNED }];
      harness.send('n3', 'n2', { type: 'vouch', vouches, requests: OTHER_BATCH });
    }),
    rows: {
      ...REQUESTS,
      'a forged vouch': forged('vouches.0'),
      'a forged request with one vouch repeated': {
        ...forged('requests.0'),
        vouches: ([vouch]: unknown[]) => [vouch, vouch],
      },
      'a signer that is not a replica': { 'vouches.0.replica': 9, dropped: true },
      'a vouch for an unknown request': { requests: [] },
    },
  },
  ...prePrepareTables('prePrepare'),
  ...prePrepareTables('vouchedPrePrepare'),
  ...voteTables('prepare', { 'the primary as its signer': { 'vote.replica': 0 } }),
  ...voteTables('commit', { 'a slot that is executed': { 'vote.sequence': 3, 'vote.view': 1 } }),
  {
    type: 'checkpoint',
    from: 'n3',
    to: 'n2',
    arrange: ordering,
    rows: {
      ...ANY,
      'a forged signature': forged('checkpoint'),
      'a signer that is not a replica': { 'checkpoint.replica': 9, dropped: true },
      'the receiver as its signer': { 'checkpoint.replica': 1, 'checkpoint.sequence': 6 },
      'a slot between two checkpoints': { 'checkpoint.sequence': 5 },
      'the slot of the stable checkpoint': { 'checkpoint.sequence': 2 },
      'a second digest that another replica relays': following({}, { from: 'n4', 'checkpoint.digest': OTHER_DIGEST }),
      'a duplicate': duplicate,
    },
  },
  {
    type: 'checkpoint',
    from: 'n3',
    to: 'n2',
    when: 'that completes a quorum',
    arrange: oneShort('checkpoint'),
    mayChange: ['checkpointVotes'],
    rows: {
      'another digest': { 'checkpoint.digest': OTHER_DIGEST },
      'another size': { 'checkpoint.bytes': 99 },
      'another slot': { 'checkpoint.sequence': 6 },
    },
  },
  {
    type: 'suspect',
    from: 'n3',
    to: 'n2',
    arrange: after(0, (harness) =>
      harness.send('n3', 'n2', { type: 'suspect', suspicions: [{ view: 0, replica: 2, signature: UNSIGNED }] }),
    ),
    rows: {
      ...ANY,
      'a forged signature': forged('suspicions.0'),
      'a signer that is not a replica': { 'suspicions.0.replica': 9, dropped: true },
      'an earlier view than the signer’s last suspicion': following({ 'suspicions.0.view': 1 }),
      'a duplicate': duplicate,
    },
  },
  {
    type: 'viewChange',
    from: 'n3',
    to: 'n4',
    arrange: after(3, (harness) =>
      harness.send('n3', 'n4', { type: 'viewChange', viewChange: viewChangeOf(harness, 2) }),
    ),
    rows: {
      ...ANY,
      ...viewChangeAt('viewChange'),
      'view 0': { 'viewChange.view': 0, 'viewChange.prepared': [] },
      'the receiver as its signer': { 'viewChange.replica': 3 },
      'a signer that is not a replica': { 'viewChange.replica': 9, dropped: true },
      'an earlier view than the signer’s last one': following({ 'viewChange.view': 2 }),
      'a second message for the same view': following({}, { 'viewChange.prepared': [] }),
      'an earlier view than the receiver’s': (_, harness) => leaveFor(harness, 'n4', 2),
    },
  },
  {
    type: 'newView',
    from: 'n2',
    to: 'n4',
    arrange: after(3, (harness) => harness.send('n2', 'n4', newView(harness))),
    rows: {
      ...ANY,
      ...viewChangeAt('newView.viewChanges.1'),
      'a forged signature': forged('newView'),
      'a forged proposal': forged('newView.proposals.0'),
      '2f VIEW-CHANGE messages': { 'newView.viewChanges': (all: ViewChange[]) => all.slice(1) },
      'two VIEW-CHANGE messages from one replica': { 'newView.viewChanges.2.replica': 1, dropped: true },
      'a VIEW-CHANGE for another view': { 'newView.viewChanges.2.view': 2 },
      'a missing proposal': { 'newView.proposals': [] },
      'an extra proposal': { 'newView.proposals.1': { sequence: 4, digest: OTHER_DIGEST, signature: UNSIGNED } },
      'a proposal with another digest': { 'newView.proposals.0.digest': OTHER_DIGEST },
      'a proposal for another slot': { 'newView.proposals.0.sequence': 4 },
      'a view that the receiver would lead': {
        'newView.view': 3,
        'newView.viewChanges': (all: ViewChange[]) => all.map((each) => ({ ...each, view: 3 })),
      },
      'an earlier view than the receiver’s': (_, harness) => leaveFor(harness, 'n4', 2),
      'a duplicate': duplicate,
    },
  },
  {
    type: 'status',
    from: 'n4',
    to: 'n1',
    arrange: lagging,
    mayChange: ['resentSlotCounts'],
    isRejection: ({ type }) => type === 'transition', // The response to a replica in an earlier epoch.
    rows: { ...ANY, 'a sender that is up to date': { executed: 1 }, 'a sender over its rate limit': overRateLimit },
  },
  {
    type: 'decided',
    from: 'n1',
    to: 'n4',
    arrange: lagging,
    rows: {
      ...ANY,
      ...certificateAt('certificate', 'a certificate'),
      'another batch than the certificate’s': { batch: OTHER_BATCH },
      'a slot after the window': { 'certificate.sequence': 5 },
      'a slot that is executed': following({}, { batch: OTHER_BATCH, 'certificate.digest': OTHER_DIGEST }),
    },
  },
  {
    type: 'fetchBatch',
    from: 'n4',
    to: 'n1',
    arrange: after(1, (harness) => {
      const { digest } = harness.state('n1').slots.get(1)!.decided!;
      harness.send('n4', 'n1', { type: 'fetchBatch', sequence: 1, digest });
    }),
    rows: {
      ...ANY,
      'another digest': { digest: OTHER_DIGEST },
      'another slot': { sequence: 2 },
      'a sender over its rate limit': overRateLimit,
    },
  },
  {
    type: 'batch',
    from: 'n1',
    to: 'n4',
    arrange: after(0, (harness) => {
      harness.order(1, 1, WITHOUT_N4);
      harness.deliver({ to: 'n4', type: 'commit' });
      harness.mail = [{ from: 'n1', to: 'n4', message: { type: 'batch', sequence: 1, batch: [request('1', 1)] } }];
    }),
    rows: {
      ...ANY,
      'another batch': { batch: OTHER_BATCH },
      'another slot': { sequence: 2 },
      'a duplicate': duplicate,
    },
  },
  {
    type: 'stable',
    from: 'n1',
    to: 'n4',
    arrange: transferring,
    rows: {
      ...ANY,
      ...certificateAt('stable', 'a checkpoint'),
      'a slot between two checkpoints': { 'stable.sequence': 3 },
      'an earlier checkpoint': following({ 'stable.sequence': 4 }),
      'a second source during a transfer': following({}, { from: 'n2' }),
      'a duplicate': duplicate,
    },
  },
  {
    type: 'fetchState',
    from: 'n4',
    to: 'n1',
    arrange: transferring,
    rows: {
      ...ANY,
      'a checkpoint that the receiver does not have': { sequence: 4 },
      'an offset after the end of the snapshot': { offset: 99 },
      'a second request while a chunk is being read': (_, harness, valid) => {
        harness.slow.add('n1');
        harness.inject(valid);
        return { offset: 1 };
      },
    },
  },
  {
    type: 'state',
    from: 'n1',
    to: 'n4',
    arrange: transferring,
    isRejection: (reply) => reply.type === 'fetchState' && reply.offset === 0,
    rows: {
      ...ANY,
      'a sender that was not asked': { from: 'n2' },
      'another checkpoint': { sequence: 4 },
      'a short chunk': { bytes: (bytes: Uint8Array) => bytes.slice(1) },
      'another checksum than the previous chunk’s': following({
        offset: 1,
        bytes: bytesOf('xx'),
        checksum: 'ab'.repeat(8),
      }),
      'a duplicate': duplicate,
    },
  },
  {
    type: 'requests',
    from: 'n3',
    to: 'n2',
    when: 'with a bundle',
    arrange: after(1, (harness) => {
      for (const from of ['n1', 'n3', 'n4']) tell(harness, from, 'n2', { type: 'bundleReply' });
      harness.send('n3', 'n2', { type: 'requests', requests: BUNDLE });
    }),
    rows: { ...REQUESTS, ...bundleRows((requests) => ({ requests })) },
  },
  {
    type: 'bundleQuery',
    from: 'n2',
    to: 'n1',
    arrange: after(0, (harness) => harness.send('n2', 'n1', { type: 'bundleQuery' })),
    rows: ANY,
  },
  {
    type: 'bundleReply',
    from: 'n2',
    to: 'n1',
    arrange: after(0, (harness) => harness.send('n2', 'n1', { type: 'bundleReply' })),
    rows: { ...ANY, 'a duplicate': duplicate },
  },
  {
    type: 'versionQuery',
    from: 'n2',
    to: 'n1',
    arrange: after(0, (harness) => harness.send('n2', 'n1', { type: 'versionQuery' })),
    rows: ANY,
  },
  {
    type: 'versionReply',
    from: 'n2',
    to: 'n1',
    arrange: after(0, (harness) => harness.send('n2', 'n1', { type: 'versionReply' })),
    isForDriver: true,
    rows: { ...ANY, 'a duplicate': duplicate },
  },
  {
    type: 'requestCheckpoint',
    from: 'n2',
    to: 'n1',
    arrange: after(1, (harness) => harness.send('n2', 'n1', { type: 'requestCheckpoint', sequence: 1 })),
    rows: {
      ...ANY,
      'a slot that was not proposed': { sequence: 2 },
      'a slot whose checkpoint is already proposed': { sequence: 0 },
      'a receiver that is not the primary': (_, harness) => leaveFor(harness, 'n1', 1),
      'a second request soon after the first': (_, harness, valid) => {
        harness.inject(valid);
        harness.order(2, 2);
        return { sequence: 3 };
      },
    },
  },
  {
    type: 'finalCheckpoint',
    from: 'n3',
    to: 'n2',
    arrange: after(0, (harness) => harness.send('n3', 'n2', finalCheckpoint(2))),
    rows: {
      ...ANY,
      'a sender that is not the signer': { from: 'n4' },
      'a forged signature': forged('checkpoint'),
      'a signer that is not a replica': { 'checkpoint.replica': 9, dropped: true },
      'a duplicate': duplicate,
    },
  },
  {
    type: 'finalCheckpoint',
    from: 'n3',
    to: 'n2',
    when: 'that completes a quorum',
    arrange: after(0, (harness) => {
      tell(harness, 'n1', 'n2', finalCheckpoint(0));
      tell(harness, 'n4', 'n2', finalCheckpoint(3));
      harness.send('n3', 'n2', finalCheckpoint(2));
    }),
    mayChange: ['finalCheckpoints'],
    rows: {
      'another slot': { 'checkpoint.sequence': 6 },
      'another size': { 'checkpoint.bytes': 2 },
      'another digest': { 'checkpoint.digest': batchDigest(cluster, TOO_MANY) },
      'another change': { change: OTHER_CHANGE },
      'a signer that has already signed': { from: 'n4', 'checkpoint.replica': 3 },
    },
  },
  {
    type: 'transition',
    from: 'n3',
    to: 'n2',
    arrange: after(0, (harness) => harness.send('n3', 'n2', transition())),
    rows: {
      ...OTHER_EPOCH,
      '2f signatures': transition([0, 1]),
      'a repeated signer': { ...transition([0, 1, 1]), dropped: true },
      'a signer that is not a replica': { 'transition.signatures.2.replica': 9, dropped: true },
      'a slot between two checkpoints': transition(undefined, { ...FINAL, sequence: 7 }),
      'a change that was not signed': { 'transition.change': OTHER_CHANGE, dropped: true },
      'a checkpoint that was not signed': { 'transition.checkpoint.sequence': 6, dropped: true },
      'the proof of another epoch': { 'transition.epoch': 1 },
    },
  },
];

testInvalidMessages<PbftTypes, Harness>({
  declarations: new URL('../src/message.ts', import.meta.url),
  isRejection: () => false,
  withFields,
  tables,
  wrongNumbers: { tags: 'extended' },
});
