/** The pure rules: quorum sizes, certificates, evidence and configuration changes. */
import { expect, test } from 'vitest';
import { isQuorum, isStable, vouchedIn } from '../../src/authentication/certificates.ts';
import { requestDigest } from '../../src/authentication/digest.ts';
import { contradict, type Statement, statementsOf } from '../../src/authentication/evidence.ts';
import { voteText } from '../../src/authentication/statement.ts';
import {
  type Certificate,
  type ConfigurationChange,
  checkCluster,
  findEquivocations,
  type PbftCluster,
  pbft,
  signFrame,
  UNSIGNED,
  type ViewChange,
  verifyEquivocation,
} from '../../src/index.ts';
import { isReconfiguration } from '../../src/message.ts';
import { checkChange, endsEpoch, nextCluster, problemWith } from '../../src/reconfiguration/change.ts';
import { asBase } from '../../src/reconfiguration/epoch-change.ts';
import { approvedChangeIn } from '../../src/reconfiguration/request.ts';
import { isValidNewView, isValidViewChange, proposalsFrom } from '../../src/view-change/new-view.ts';
import { approved, keyOf } from '../epochs.ts';
import { clusterOf } from '../samples.ts';
import { Replica, requestOf, signature, signers, stableOf } from './replica.ts';

const cluster = checkCluster(clusterOf(4, { checkpointSlots: 2 }));
const [A, B] = ['aa'.repeat(32), 'bb'.repeat(32)];

const certificate = (view: number, sequence: number, digest = A, from = [0, 1, 2]): Certificate => ({
  view,
  sequence,
  digest,
  signatures: signers(...from),
});

const viewChange = (fields: Partial<ViewChange> = {}): ViewChange => ({
  view: 2,
  replica: 1,
  stable: null,
  prepared: [],
  signature,
  ...fields,
});

test.each([
  [4, 1, 3],
  [5, 1, 4],
  [6, 1, 4],
  [7, 1, 5],
  [7, 2, 5],
  [8, 2, 6],
])('%i replicas with f = %i have the smallest quorum that shares f + 1 replicas with any other: %i', (n, f, quorum) => {
  expect(checkCluster(clusterOf(n, { f })).quorum).toBe(quorum);
});

test.each<[Partial<PbftCluster>, RegExp]>([
  [{ f: 0 }, /1\.\.2 of 7/],
  [{ f: 3 }, /1\.\.2 of 7/],
  [{ f: 1.5 }, /1\.\.2 of 7/],
  [{ f: '1' as never }, /a number/],
  [{ name: '' }, /name/],
  [{ name: 1 as never }, /a string/],
  [{ replicas: [] }, /4\.\./],
  [{ replicas: 'n1' as never }, /an array/],
  [{ batchRequests: 0 }, /batchRequests/],
  [{ batchRequests: 1_025 }, /batchRequests/],
  [{ batchRequests: 1.5 }, /batchRequests/],
  [{ batchRequests: '1' as never }, /a number/],
  [{ checkpointSlots: 4, windowSlots: 7 }, /windowSlots/],
  [{ restoredFrom: { sequence: 128, bytes: 0, digest: 'AA'.repeat(32) } }, /lowercase/],
  [{ restoredFrom: { sequence: 127, bytes: 0, digest: A } }, /divisor/],
])('the cluster option %j is rejected', (options, message) => {
  expect(() => checkCluster(clusterOf(7, options))).toThrow(message);
});

test('a cluster may use the limits themselves, and a restored cluster has its own hash', () => {
  const given = clusterOf(4, { name: 'x'.repeat(64), batchRequests: 1_024, checkpointSlots: 1 });
  const marks = [1, 2].map((sequence) => checkCluster({ ...given, restoredFrom: { sequence, bytes: 0, digest: A } }));
  expect(new Set([checkCluster(given), ...marks].map(({ shortMark }) => shortMark)).size).toBe(3);
});

test('only distinct members count toward a quorum or toward f + 1 vouches', () => {
  const lists = [signers(0, 1), signers(0, 1, 1), signers(0, 1, 4), signers(0, 1, 3)];
  expect(lists.map((each) => isQuorum(cluster, each))).toEqual([false, false, false, true]);
  const vouched = (...from: number[]) =>
    vouchedIn(
      cluster,
      signers(...from).map((each) => ({ ...each, digest: A })),
    ).has(A);
  expect([vouched(0), vouched(0, 0), vouched(0, 4), vouched(0, 3)]).toEqual([false, false, false, true]);
});

test.each<[string, Partial<ViewChange>, boolean]>([
  [
    'the first and last slot of its window',
    { stable: stableOf(2), prepared: [certificate(1, 3), certificate(0, 6)] },
    true,
  ],
  ['view 0', { view: 0 }, false],
  ['a sender that is not a member', { replica: 4 }, false],
  ['a checkpoint without a quorum', { stable: { ...stableOf(2), signatures: signers(0, 1) } }, false],
  ['a checkpoint at slot 0', { stable: stableOf(0) }, false],
  ['a certificate without a quorum', { prepared: [certificate(0, 1, A, [0, 1])] }, false],
  ['a certificate from its own view', { prepared: [certificate(2, 1)] }, false],
  ['a certificate at its checkpoint', { stable: stableOf(2), prepared: [certificate(0, 2)] }, false],
  ['a certificate after its window', { prepared: [certificate(0, 5)] }, false],
])('the validity of a VIEW-CHANGE with %s', (_, fields, expected) => {
  expect(isValidViewChange(cluster, viewChange(fields))).toBe(expected);
});

test('a new view proposes the batch of the highest view, in any order, and the first one of a tie', () => {
  const proposed = (...prepared: Certificate[]) =>
    proposalsFrom(prepared.map((each) => viewChange({ prepared: [each] }))).map(({ digest }) => digest);
  expect(proposed(certificate(1, 1, A), certificate(0, 1, B))).toEqual([A]);
  expect(proposed(certificate(0, 1, A), certificate(1, 1, B))).toEqual([B]);
  expect(proposed(certificate(0, 2, B), certificate(0, 1, A))).toEqual([A, B]);
  // A tie needs more than f faults, but the primary and the backups must still derive the same NEW-VIEW.
  expect(proposed(certificate(1, 1, A), certificate(1, 1, B))).toEqual([A]);
});

test('a NEW-VIEW needs a quorum of VIEW-CHANGEs for its view, and the proposals after their highest checkpoint', () => {
  const viewChanges = [
    viewChange({ replica: 0, prepared: [certificate(0, 2, B), certificate(0, 3)] }),
    viewChange({ replica: 1, stable: stableOf(2) }),
    viewChange({ replica: 2 }),
  ];
  const valid = { view: 2, viewChanges, proposals: [{ sequence: 3, digest: A, signature }], signature };
  const variants = [
    {},
    { view: 6 },
    { viewChanges: viewChanges.slice(0, 2) },
    { proposals: [{ sequence: 3, digest: B, signature }] },
  ];
  expect(variants.map((fields) => isValidNewView(cluster, { ...valid, ...fields }))).toEqual([
    true,
    false,
    false,
    false,
  ]);
});

const vote = (fields = {}): Statement => ({
  type: 'commit',
  view: 1,
  sequence: 4,
  digest: A,
  replica: 1,
  signature,
  ...fields,
});
const checkpoint = (fields = {}): Statement => ({
  type: 'checkpoint',
  sequence: 4,
  bytes: 1,
  digest: A,
  replica: 1,
  signature,
  ...fields,
});
const left = (fields: Partial<ViewChange> = {}): Statement => ({
  type: 'viewChange',
  ...viewChange({ view: 3, ...fields }),
});

test.each<[string, Statement, Statement, boolean]>([
  ['votes for two batches', vote(), vote({ type: 'prepare', digest: B }), true],
  ['votes for one batch', vote(), vote({ type: 'prepare' }), false],
  ['votes in two views', vote(), vote({ view: 2, digest: B }), false],
  ['votes in two slots', vote(), vote({ sequence: 3, digest: B }), false],
  ['votes of two replicas', vote(), vote({ replica: 2, digest: B }), false],
  ['checkpoints with two digests', checkpoint(), checkpoint({ digest: B }), true],
  ['checkpoints with two sizes', checkpoint(), checkpoint({ bytes: 2 }), true],
  ['equal checkpoints', checkpoint(), checkpoint(), false],
  ['checkpoints of two slots', checkpoint(), checkpoint({ sequence: 2, digest: B }), false],
  ['a checkpoint and a vote', checkpoint(), vote({ digest: B }), false],
  ['two VIEW-CHANGEs', left(), left({ view: 4 }), false],
  ['a PREPARE and a VIEW-CHANGE without it', vote({ type: 'prepare' }), left(), false],
  ['a COMMIT and a VIEW-CHANGE without it', vote(), left({ prepared: [certificate(1, 3)] }), true],
  ['a COMMIT and the VIEW-CHANGE for its view', vote(), left({ view: 1 }), false],
  ['a COMMIT and a VIEW-CHANGE with its checkpoint', vote(), left({ stable: stableOf(4) }), false],
  ['a COMMIT and an older certificate', vote(), left({ prepared: [certificate(0, 4)] }), true],
  ['a COMMIT and its certificate', vote(), left({ prepared: [certificate(1, 4)] }), false],
  ['a COMMIT and another batch in its view', vote(), left({ prepared: [certificate(1, 4, B)] }), true],
  ['a COMMIT and another batch in a later view', vote(), left({ prepared: [certificate(2, 4, B)] }), false],
])('whether %s prove equivocation', (_, a, b, expected) => {
  for (const statements of [[a, b] as const, [b, a] as const]) {
    expect(contradict(...statements)).toBe(expected);
    expect(findEquivocations(cluster, statements)).toHaveLength(expected ? 1 : 0);
    expect(verifyEquivocation(cluster, { replica: 'n2', statements }, () => true)).toBe(expected);
    expect(verifyEquivocation(cluster, { replica: 'n3', statements }, () => true)).toBe(false);
  }
});

test('the statements of a replica include every signed vote that it holds, with the right type', () => {
  const replica = new Replica();
  replica.prePrepare(0, 3, 'a');
  replica.votes('prepare', 0, 3, 'a', 1);
  replica.votes('commit', 0, 3, 'a', 2);
  replica.persist();
  replica.decided(4, 'b');
  replica.checkpoints(stableOf(2), 0, 1, 2);
  replica.checkpoints(stableOf(4), 0);
  replica.newView(1);
  replica.viewChanges(2, [0]);
  const retained = statementsOf(replica.s).map(
    (each) => `${each.type} ${'sequence' in each ? each.sequence : each.view} n${each.replica + 1}`,
  );
  const byAll = (what: string) => ['n1', 'n2', 'n3'].map((id) => `${what} ${id}`);
  expect(retained).toEqual([
    ...['prePrepare 3 n1', 'prepare 3 n2', 'commit 3 n3', 'prePrepare 3 n1', 'prepare 3 n2', ...byAll('commit 4')],
    ...['viewChange 2 n1', ...byAll('viewChange 1'), 'checkpoint 4 n1', ...byAll('checkpoint 2')],
  ]);
});

const REMOVAL = { removeClients: ['c1'] };
const replace = (id: string, newId: string, key: number) => ({ replaceReplica: { id, newId, publicKey: keyOf(key) } });

test.each<[ConfigurationChange, RegExp | null]>([
  [REMOVAL, null],
  [replace('n1', 'n1', 9), null],
  [replace('n1', 'n9', 9), null],
  [{}, /empty/],
  [{ ...REMOVAL, addClients: [{ name: 'c1', publicKey: keyOf(9) }] }, /twice/],
  [replace('n9', 'n9', 9), /not a member/],
  [replace('n1', 'n2', 9), /already a member/],
  [replace('n1', 'n1', 2), /key of n2/],
])('the problem with the change %j is %s', (change, problem) => {
  expect(problemWith(cluster, checkChange(change))).toEqual(problem && expect.stringMatching(problem));
});

test.each([
  [{ removeClients: 'c1' }, /an array/],
  [{ removeClients: [1] }, /a string/],
  [{ removeClients: [''] }, /bytes of UTF-8/],
  [{ removeClients: ['x'.repeat(1_000)] }, /bytes of UTF-8/],
  [{ addClients: [{ publicKey: 1 }] }, /a string/],
  [{ addClients: [{ publicKey: 'ab' }] }, /64 hexadecimal/],
])('the malformed change %# is rejected', (change, message) => {
  expect(() => checkChange(change as never)).toThrow(message);
});

test('a reconfiguration needs a quorum of approvals in the current epoch, and an applicable change', () => {
  const valid = approved(cluster, REMOVAL);
  const invalid = [
    approved(cluster, REMOVAL, [0, 1]),
    approved(cluster, replace('n9', 'n9', 9)),
    { ...valid, timestamp: 1 },
    { ...valid, operation: Uint8Array.of(9) },
  ];
  expect([valid, ...invalid].filter((each) => approvedChangeIn(cluster, each) !== null)).toEqual([valid]);
});

test('an epoch ends at a checkpoint after its start, and only its exact start is stable without signatures', () => {
  const { signatures: _, ...start } = stableOf(2);
  const change = checkChange(REMOVAL);
  const next = nextCluster(cluster, { change, checkpoint: start });
  const signatures = [0, 1, 2].map((replica) => ({ replica, signature: '' }));
  const valid = { epoch: 1, change, checkpoint: { ...start, sequence: 4 }, signatures };
  const invalid = [
    { epoch: 0 },
    { checkpoint: start },
    { signatures: signatures.slice(1) },
    { change: checkChange({}) },
  ];
  expect([{}, ...invalid].filter((fields) => endsEpoch(next, { ...valid, ...fields }))).toEqual([{}]);
  const variants = [{}, { digest: A }, { sequence: 4 }].map((fields) => ({ ...start, ...fields }));
  expect([...variants, { ...start, bytes: 9 }].filter((each) => isStable(next, { ...each, signatures: [] }))).toEqual([
    start,
  ]);
  expect(variants.filter((each) => asBase({ checkpoint: each, name: '', checksum: '' }, next.start))).toEqual([start]);
});

test('the evidence functions name an argument of the wrong type', () => {
  const proof = { replica: 'n2', statements: [vote(), vote({ digest: B })] } as const;
  expect(() => statementsOf({} as never)).toThrow(/state of a PbftCore/);
  expect(() => findEquivocations({} as never, [])).toThrow(/checkCluster/);
  expect(() => findEquivocations(cluster, {} as never)).toThrow(/an array of statements/);
  expect(() => findEquivocations(cluster, [], 1 as never)).toThrow(/a function/);
  expect(() => verifyEquivocation(cluster, {} as never, () => true)).toThrow(/an EquivocationProof/);
  expect(() => verifyEquivocation(cluster, proof, 1 as never)).toThrow(/a function/);
});

test('a proof with a malformed statement proves nothing', () => {
  const malformed = [vote({ view: -1 }), vote({ type: 'other', digest: B })];
  for (const statements of malformed.flatMap((each) => [[each, vote()] as const, [vote(), each] as const]))
    expect(verifyEquivocation(cluster, { replica: 'n2', statements }, () => true)).toBe(false);
});

test('requests have the same signed text in every epoch, and votes do not', () => {
  const next = nextCluster(cluster, { change: checkChange(REMOVAL), checkpoint: stableOf(2) });
  for (const request of [requestOf('a'), approved(cluster, REMOVAL)])
    expect(requestDigest(next, { ...request })).toBe(requestDigest(cluster, { ...request }));
  expect(voteText(next, 'commit', certificate(0, 3), 0)).not.toEqual(voteText(cluster, 'commit', certificate(0, 3), 0));
});

test('a request is a reconfiguration only without both a client and a signature', () => {
  const [zeros, lastByte] = [new Uint8Array(64), new Uint8Array(64).fill(1, 63)];
  const requests = [{ signature: zeros }, { signature: lastByte }, { signature: zeros, client: 'c1' }];
  expect(requests.map((fields) => isReconfiguration({ ...requestOf('a', ''), ...fields }))).toEqual([
    true,
    false,
    false,
  ]);
});

test('a replica signs only its own missing signatures, never a client’s', () => {
  const { encodeMessage } = pbft(cluster);
  const batch = [{ ...requestOf('a'), signature: UNSIGNED }];
  const signersOf = (given: Uint8Array): string[] => {
    const asked: string[] = [];
    const vote = { view: 0, sequence: 1, digest: A, replica: 0, signature: given };
    signFrame(cluster, encodeMessage({ type: 'prePrepare', vote, batch }), (_, id) => {
      asked.push(id);
      return signature;
    });
    return asked;
  };
  expect([signersOf(UNSIGNED), signersOf(signature)]).toEqual([['n1'], []]);
});

test('a vote in another view does not hide an equivocation in the same slot', () => {
  expect(findEquivocations(cluster, [vote({ view: 0 }), vote(), vote({ digest: B })])).toHaveLength(1);
});
