/** The normal case (PBFT §4.2). */
import { expect, test } from 'vitest';
import { UNSIGNED } from '../src/index.js';
import { Hand } from './harness.js';

test.each([
  [4, 24],
  [7, 84],
  [10, 180],
])('a request takes 2n(n − 1) messages among %i replicas: %i', (n, messages) => {
  const hand = new Hand({ n });
  hand.ask('n1', 'a');
  hand.settle();
  expect(hand.sent).toHaveLength(messages);
  for (const id of hand.cluster.ids) expect(hand.applied(id)).toEqual(['a']);
  expect(hand.answers('n1')).toMatchObject([{ outcome: 'applied' }]);
});

test('a replica that was asked passes the request on to the primary, and answers when it has executed it', () => {
  const hand = new Hand();
  hand.ask('n3', 'a');
  expect(hand.mail).toMatchObject([{ from: 'n3', to: 'n1', message: { type: 'requests' } }]);
  hand.settle();
  expect(hand.answers('n3')).toMatchObject([{ outcome: 'applied' }]);
  expect(hand.answers('n1')).toEqual([]);
});

test('a primary that votes in a later view at once takes nothing from its own proposal', () => {
  const hand = new Hand();
  hand.ask('n1', 'a');
  hand.flush('n1');
  hand.deliver({ type: 'prePrepare' });
  const { digest } = hand.state('n2').slots.get(1)!.proposal!;
  const vote = { view: 1, sequence: 1, digest, replica: 0, signature: UNSIGNED };
  hand.hear({ from: 'n1', to: 'n2', message: { type: 'prepare', vote } });
  hand.settle();
  expect(hand.applied('n2')).toEqual(['a']);
  expect(
    hand
      .state('n2')
      .slots.get(1)!
      .prepared!.signatures.map(({ replica }) => replica),
  ).toContain(0);
});
