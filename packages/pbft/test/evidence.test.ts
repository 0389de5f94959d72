/** With more liars than the cluster stands two honest ledgers differ, and the liars are named. */
import { replay, runOf, simulate } from '@dsys/sim';
import { expect, test } from 'vitest';
import { clusterOf, RUN } from '../sim/cluster.js';
import { stateOf } from '../sim/monitors.js';
import { variants } from '../sim/pbft-liar.system.js';
import { isTrue, symbolic } from '../sim/symbolic.js';
import {
  checkCluster,
  type EquivocationProof,
  findEquivocations,
  type Statement,
  statementsOf,
  UNSIGNED,
  verifyEquivocation,
} from '../src/index.js';
import { viewChangeText, voteText } from '../src/statement.js';
import { Hand } from './harness.js';

const cluster = checkCluster(clusterOf(4));

test.each([1, 3])(
  'seed %i: two liars of four make two ledgers, and the statements of the honest replicas name both',
  (seed) => {
    const system = variants['two-liars']!;
    const result = simulate(system, { ...RUN, seed, operations: 100, record: true });
    expect(result.violation?.invariant).toBe('honest replicas execute the same requests in the same order');
    const { world } = replay(system, runOf(system, result));
    const statements = ['n2', 'n3'].flatMap((id) => statementsOf(stateOf(world.nodes.get(id)!.executor!.core)));
    const accusations = findEquivocations(cluster, statements);
    expect(accusations.map(({ replica }) => replica)).toEqual(['n1', 'n4']);
    for (const accusation of accusations) expect(verifyEquivocation(cluster, accusation, isTrue)).toBe(true);
  },
);

test('nobody is convicted by statements that agree, were altered, or were signed by somebody else', () => {
  const hand = new Hand();
  hand.ask('n1', 'a');
  hand.settle();
  const said = hand.cluster.ids.flatMap((id) => statementsOf(hand.state(id)));
  expect(findEquivocations(hand.cluster, said)).toEqual([]);

  const vote = said.find(({ type }) => type === 'commit')!;
  const voter = hand.cluster.ids[vote.replica]!;
  const altered = { ...vote, digest: 'ab'.repeat(32) } as typeof vote;
  const [forged] = findEquivocations(hand.cluster, [vote, altered]);
  expect(verifyEquivocation(hand.cluster, forged!, isTrue)).toBe(false);
  const blamed: EquivocationProof = { ...forged!, replica: hand.cluster.ids.find((id) => id !== voter)! };
  expect(verifyEquivocation(hand.cluster, blamed, () => true)).toBe(false);
  expect(verifyEquivocation(hand.cluster, { replica: voter, statements: [vote, vote] }, isTrue)).toBe(false);
});

test('a VIEW-CHANGE without a slot that its replica has committed to convicts it, across views', () => {
  const hand = new Hand();
  hand.ask('n1', 'a');
  hand.settle();
  const commit = statementsOf(hand.state('n1')).find(({ type }) => type === 'commit')!;
  const { replica } = commit;
  const forgetful = { type: 'viewChange', view: 1, replica, stable: null, prepared: [], signature: UNSIGNED } as const;
  expect(findEquivocations(hand.cluster, [commit, forgetful])).toMatchObject([{ replica: hand.cluster.ids[replica] }]);
  const prepared = [hand.state('n4').slots.get(1)!.prepared!];
  expect(findEquivocations(hand.cluster, [commit, { ...forgetful, prepared }])).toEqual([]);
});

test('a replica that hears two stories tells its users, with the proof', () => {
  const hand = new Hand();
  hand.ask('n1', 'a');
  hand.settle();
  const { commits } = hand.state('n1').slots.get(1)!;
  const second = { ...commits[3]!, sequence: 2 };
  hand.hear({ from: 'n4', to: 'n1', message: { type: 'commit', vote: { ...second, signature: UNSIGNED } } });
  const other = { ...second, digest: 'ab'.repeat(32), signature: UNSIGNED };
  hand.hear({ from: 'n4', to: 'n1', message: { type: 'commit', vote: other } });
  const [event] = hand.events('n1').filter(({ type }) => type === 'liar');
  expect(event).toMatchObject({ type: 'liar', accusation: { replica: 'n4' } });
  expect(verifyEquivocation(hand.cluster, (event as { accusation: EquivocationProof }).accusation, isTrue)).toBe(true);
});

test('nobody is convicted by a VIEW-CHANGE that is read in another way than it was signed', () => {
  // Its bytes `2 │ 0 │ 1 │ digest …` are read as the digest of a checkpoint 0, and the rest of them as one prepared slot.
  const digest = `${'cd'.repeat(29)}018080`;
  const commit = { type: 'commit', view: 0, sequence: 1, digest, replica: 0 } as const;
  const prepared = [
    { view: 0, sequence: 1, digest, signatures: [] },
    { view: 1, sequence: 2, digest: 'ab'.repeat(32), signatures: [] },
  ];
  const honest = { type: 'viewChange', view: 3, replica: 0, stable: null, prepared } as const;
  const text = viewChangeText(cluster, { ...honest, signature: UNSIGNED });
  const twisted = {
    ...honest,
    stable: { sequence: 0, bytes: 0, digest: `020001${'cd'.repeat(29)}`, signatures: [] },
    prepared: [{ view: 1 << 14, sequence: 2, digest: 'ab'.repeat(32), signatures: [] }],
    signature: symbolic('n1', text),
  };
  expect(viewChangeText(cluster, twisted)).toEqual(text);
  const signature = symbolic('n1', voteText(cluster, 'commit', commit, 0));
  const accusation: EquivocationProof = { replica: 'n1', statements: [{ ...commit, signature }, twisted] };
  expect(verifyEquivocation(cluster, accusation, isTrue)).toBe(false);
});

test.each([
  ['nothing', null],
  ['no digest', { type: 'commit', view: 0, sequence: 1, digest: 'no', replica: 0, signature: UNSIGNED }],
  [
    'a kind that there is not',
    { type: 'no', view: 0, sequence: 1, digest: 'ab'.repeat(32), replica: 0, signature: UNSIGNED },
  ],
])('an accusation with %s convicts nobody', (_, statement) => {
  const other = { type: 'commit', view: 0, sequence: 1, digest: 'cd'.repeat(32), replica: 0, signature: UNSIGNED };
  for (const statements of [
    [statement, other],
    [other, statement],
  ])
    expect(verifyEquivocation(cluster, { replica: 'n1', statements } as unknown as EquivocationProof, () => true)).toBe(
      false,
    );
});

test('a liar can hide nobody behind statements that it has made up', () => {
  const hand = new Hand();
  hand.ask('n1', 'a');
  hand.settle();
  const commit = statementsOf(hand.state('n2')).find((each) => each.type === 'commit');
  if (commit?.type !== 'commit') throw new Error('somebody has committed');
  const { replica } = commit;
  const liar = hand.cluster.ids[replica]!;
  const other = { ...commit, digest: 'ab'.repeat(32) };
  const lie = { ...other, signature: symbolic(liar, voteText(hand.cluster, 'commit', other, replica)) };
  const madeUp = [null, { type: 'no' }, { ...commit, digest: 'cd'.repeat(32) }] as unknown as Statement[];
  const accusations = findEquivocations(hand.cluster, [...madeUp, commit, lie], isTrue);
  expect(accusations).toMatchObject([{ replica: liar }]);
  expect(verifyEquivocation(hand.cluster, accusations[0]!, isTrue)).toBe(true);
});
