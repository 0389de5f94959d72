/** The normal case (PBFT §4.2). */
import { expect, test } from 'vitest';
import { UNSIGNED } from '../../src/index.ts';
import { Harness } from '../harness.ts';

test.each([
  [4, 24],
  [7, 84],
  [10, 180],
])('a request takes 2n(n − 1) messages among %i replicas: %i', (n, messages) => {
  const harness = new Harness({ n });
  harness.ask('n1', 'a');
  harness.settle();
  expect(harness.sent).toHaveLength(messages);
  for (const id of harness.cluster.ids) expect(harness.applied(id)).toEqual(['a']);
  expect(harness.answers('n1')).toMatchObject([{ outcome: 'applied' }]);
});

test('a backup forwards a request to the primary and responds after executing it', () => {
  const harness = new Harness();
  harness.ask('n3', 'a');
  expect(harness.mail).toMatchObject([{ from: 'n3', to: 'n1', message: { type: 'requests' } }]);
  harness.settle();
  expect(harness.answers('n3')).toMatchObject([{ outcome: 'applied' }]);
  expect(harness.answers('n1')).toEqual([]);
});

test('the primary’s vote in a later view does not invalidate its PRE-PREPARE', () => {
  const harness = new Harness();
  harness.ask('n1', 'a');
  harness.flush('n1');
  harness.deliver({ type: 'prePrepare' });
  const { digest } = harness.state('n2').slots.get(1)!.proposal!;
  const vote = { view: 1, sequence: 1, digest, replica: 0, signature: UNSIGNED };
  harness.inject({ from: 'n1', to: 'n2', message: { type: 'prepare', vote } });
  harness.settle();
  expect(harness.applied('n2')).toEqual(['a']);
  expect(
    harness
      .state('n2')
      .slots.get(1)!
      .prepared!.signatures.map(({ replica }) => replica),
  ).toContain(0);
});
