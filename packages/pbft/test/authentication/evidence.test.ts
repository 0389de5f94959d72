/**
 * Accountability: with more than f Byzantine replicas, honest ledgers can diverge, and the Byzantine replicas are
 * identified.
 */
import { replay, runOf, simulate } from '@dsys/sim';
import { expect, test } from 'vitest';
import { twoLiars } from '../../sim/byzantine.systems.ts';
import { clusterOf, RUN } from '../../sim/cluster.ts';
import { stateOf } from '../../sim/monitors.ts';
import { isTrue, symbolic } from '../../sim/symbolic.ts';
import { viewChangeText, voteText } from '../../src/authentication/statement.ts';
import {
  checkCluster,
  type EquivocationProof,
  findEquivocations,
  type Statement,
  statementsOf,
  UNSIGNED,
  verifyEquivocation,
} from '../../src/index.ts';
import { Harness } from '../harness.ts';

const cluster = checkCluster(clusterOf(4));

test.each([1, 3])(
  'seed %i: two Byzantine replicas of four fork the ledger, and the honest replicas’ statements identify both',
  (seed) => {
    const result = simulate(twoLiars, { ...RUN, seed, operations: 100, record: true });
    expect(result.violation?.invariant).toBe('honest replicas execute the same requests in the same order');
    const { world } = replay(twoLiars, runOf(twoLiars, result));
    const statements = ['n2', 'n3'].flatMap((id) => statementsOf(stateOf(world.nodes.get(id)!.executor!.core)));
    const accusations = findEquivocations(cluster, statements);
    expect(accusations.map(({ replica }) => replica)).toEqual(['n1', 'n4']);
    for (const accusation of accusations) expect(verifyEquivocation(cluster, accusation, isTrue)).toBe(true);
  },
);

test('statements that agree, were altered or have another signer prove no equivocation', () => {
  const harness = new Harness();
  harness.ask('n1', 'a');
  harness.settle();
  const retained = harness.cluster.ids.flatMap((id) => statementsOf(harness.state(id)));
  expect(findEquivocations(harness.cluster, retained)).toEqual([]);

  const vote = retained.find(({ type }) => type === 'commit')!;
  const voter = harness.cluster.ids[vote.replica]!;
  const altered = { ...vote, digest: 'ab'.repeat(32) } as typeof vote;
  const [forged] = findEquivocations(harness.cluster, [vote, altered]);
  expect(verifyEquivocation(harness.cluster, forged!, isTrue)).toBe(false);
  const blamed: EquivocationProof = { ...forged!, replica: harness.cluster.ids.find((id) => id !== voter)! };
  expect(verifyEquivocation(harness.cluster, blamed, () => true)).toBe(false);
  expect(verifyEquivocation(harness.cluster, { replica: voter, statements: [vote, vote] }, isTrue)).toBe(false);
});

test('a VIEW-CHANGE that omits a slot committed in an earlier view proves equivocation', () => {
  const harness = new Harness();
  harness.ask('n1', 'a');
  harness.settle();
  const commit = statementsOf(harness.state('n1')).find(({ type }) => type === 'commit')!;
  const { replica } = commit;
  const forgetful = { type: 'viewChange', view: 1, replica, stable: null, prepared: [], signature: UNSIGNED } as const;
  expect(findEquivocations(harness.cluster, [commit, forgetful])).toMatchObject([
    { replica: harness.cluster.ids[replica] },
  ]);
  const prepared = [harness.state('n4').slots.get(1)!.prepared!];
  expect(findEquivocations(harness.cluster, [commit, { ...forgetful, prepared }])).toEqual([]);
});

test('a replica that receives conflicting votes emits an event with the proof', () => {
  const harness = new Harness();
  harness.ask('n1', 'a');
  harness.settle();
  const { commits } = harness.state('n1').slots.get(1)!;
  const second = { ...commits[3]!, sequence: 2 };
  harness.inject({ from: 'n4', to: 'n1', message: { type: 'commit', vote: { ...second, signature: UNSIGNED } } });
  const other = { ...second, digest: 'ab'.repeat(32), signature: UNSIGNED };
  harness.inject({ from: 'n4', to: 'n1', message: { type: 'commit', vote: other } });
  const [event] = harness.events('n1').filter(({ type }) => type === 'liar');
  expect(event).toMatchObject({ type: 'liar', accusation: { replica: 'n4' } });
  expect(verifyEquivocation(harness.cluster, (event as { accusation: EquivocationProof }).accusation, isTrue)).toBe(
    true,
  );
});

test('a VIEW-CHANGE that is reinterpreted after signing proves no equivocation', () => {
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
  ['an unknown type', { type: 'no', view: 0, sequence: 1, digest: 'ab'.repeat(32), replica: 0, signature: UNSIGNED }],
])('a proof with %s is rejected', (_, statement) => {
  const other = { type: 'commit', view: 0, sequence: 1, digest: 'cd'.repeat(32), replica: 0, signature: UNSIGNED };
  for (const statements of [
    [statement, other],
    [other, statement],
  ])
    expect(verifyEquivocation(cluster, { replica: 'n1', statements } as unknown as EquivocationProof, () => true)).toBe(
      false,
    );
});

test('forged statements cannot hide a real equivocation', () => {
  const harness = new Harness();
  harness.ask('n1', 'a');
  harness.settle();
  const commit = statementsOf(harness.state('n2')).find((each) => each.type === 'commit');
  if (commit?.type !== 'commit') throw new Error('expected a COMMIT');
  const { replica } = commit;
  const liar = harness.cluster.ids[replica]!;
  const other = { ...commit, digest: 'ab'.repeat(32) };
  const lie = { ...other, signature: symbolic(liar, voteText(harness.cluster, 'commit', other, replica)) };
  const madeUp = [null, { type: 'no' }, { ...commit, digest: 'cd'.repeat(32) }] as unknown as Statement[];
  const accusations = findEquivocations(harness.cluster, [...madeUp, commit, lie], isTrue);
  expect(accusations).toMatchObject([{ replica: liar }]);
  expect(verifyEquivocation(harness.cluster, accusations[0]!, isTrue)).toBe(true);
});
