/** When a closing member stops waiting for its state check. */
import { expect, test } from 'vitest';
import { checkBeforeClose } from '../../../../src/service/divergence/checks/closing-check.ts';
import { observed, scriptedNetwork } from '../../fakes.ts';

const PONG = { type: 'result', result: new Uint8Array(), isOnlyAttempt: true, ticket: new Uint8Array() };

test.each([
  { voters: 3, servingPeers: 1, isWaiting: true },
  { voters: 3, servingPeers: 0, isWaiting: false },
  { voters: 4, servingPeers: 2, isWaiting: true },
  { voters: 4, servingPeers: 1, isWaiting: false },
])('it waits only for a majority, itself included: $servingPeers peers of $voters voters', async (row) => {
  const voters = Array.from({ length: row.voters }, (_, i) => ({ id: `n${i + 1}`, address: `host${i + 1}` }));
  const serving = voters.slice(1, 1 + row.servingPeers).map(({ address }) => address);
  const { clock, advance, sender } = scriptedNetwork((_, address) => (serving.includes(address) ? PONG : undefined));
  const node = { status: () => ({ members: { voters } }) };
  const replica = { id: 'n1', clock, node, barrier: () => new Promise(() => {}) };

  const outcome = observed(checkBeforeClose({ ...replica, sender }).then(() => 'ended'));
  await advance(100);
  expect(outcome() !== 'ended').toBe(row.isWaiting);
});
